# SPDX-License-Identifier: GPL-3.0-or-later
"""Make Neutron's tables in an SQLite file: schema.py FILE. Neutron's own migrations do not work with SQLite."""

from __future__ import annotations

import importlib.util
import sys
from pathlib import Path
from types import ModuleType

import sqlalchemy
from neutron.db import migration
from neutron.db.migration.models import head


def _default_rules() -> ModuleType:
    """Load the only Neutron migration that inserts rows: the default rules of new security groups."""
    (path,) = Path(migration.__file__).parent.glob("alembic_migrations/versions/*/expand/c33da356b165_*.py")
    spec = importlib.util.spec_from_file_location("default_rules", path)
    assert spec
    assert spec.loader
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


def main() -> None:
    engine = sqlalchemy.create_engine(f"sqlite:///{sys.argv[1]}")
    metadata = head.get_metadata()
    metadata.create_all(engine)
    source = _default_rules()
    attributes = metadata.tables["standardattributes"]
    rules = metadata.tables[source.table_name]
    with engine.begin() as database:
        for template in source.default_template_rules:
            rule = dict(template)
            values = {"resource_type": source.table_name, "description": rule.pop("description"), "revision_number": 0}
            (number,) = database.execute(attributes.insert().values(values)).inserted_primary_key
            database.execute(rules.insert().values(standard_attr_id=number, **rule))


if __name__ == "__main__":
    main()
