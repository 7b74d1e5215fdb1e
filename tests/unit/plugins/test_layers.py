# SPDX-License-Identifier: GPL-3.0-or-later
"""The directories of plugins/ and the packages of plugin_utils are layers."""

from tests.unit.interpreter import ROOT
from tests.unit.layers import ImportGraph

GRAPH = ImportGraph(ROOT / "plugins")
UTILS = "plugins.plugin_utils"
LAYERS = (
    *("_base", "_engines", "_clouds", "_model", "_inventory", "_security", "_provisioning"),
    *("_agent", "_reports", "_operations", "_roles", "_run", "_bug_report"),
)
# What each directory may import besides itself.
MAY_IMPORT = {
    "action": {"plugin_utils", "module_utils"},
    "callback": {"plugin_utils", "module_utils"},
    "filter": {"plugin_utils"},
    "lookup": {"plugin_utils"},
    "plugin_utils": {"module_utils"},
    "modules": {"module_utils"},
    "module_utils": set(),
    "doc_fragments": set(),
}


def test_each_plugin_directory_imports_only_from_lower_layers():
    def is_allowed(name, other):
        importer, imported = name.split(".")[1], other.split(".")[1]
        return imported in {importer, *MAY_IMPORT[importer]}

    assert [edge for edge in GRAPH.edges if not is_allowed(*edge)] == []


def test_every_file_of_plugin_utils_is_in_a_layer():
    assert GRAPH.children(UTILS) == set(LAYERS)


def test_a_package_of_plugin_utils_imports_only_those_below_it():
    assert GRAPH.upward_imports(UTILS, LAYERS) == []


def test_no_files_import_each_other_in_a_circle():
    GRAPH.check_no_cycle()
