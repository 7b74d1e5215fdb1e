# SPDX-License-Identifier: GPL-3.0-or-later
"""The HTML report of a failover in Chromium, at a phone's and a desktop's width, in light and dark mode."""

from __future__ import annotations

import json
import re
import shutil
import subprocess
from html import escape, unescape
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.page import page

from tests.unit.page.failovers import failover

pytestmark = pytest.mark.slow
CHROMIUM = shutil.which("chromium")
WIDTHS = (360, 1200)
# The minimum contrast of text in WCAG 2.
CONTRAST = 4.5

# This script measures each frame of the page: its overflow, its texts' contrast and its keyboard focus.
MEASURE = """
const rgb = text => text.match(/[\\d.]+/g).map(Number);
const light = text => rgb(text).slice(0, 3).map(v => v / 255)
  .map(v => v <= .04045 ? v / 12.92 : ((v + .055) / 1.055) ** 2.4)
  .reduce((sum, v, i) => sum + v * [.2126, .7152, .0722][i], 0);
const ground = element => {
  for (; element; element = element.parentElement) {
    const style = getComputedStyle(element);
    if (style.backgroundImage !== 'none') return null;
    if (rgb(style.backgroundColor)[3] !== 0) return style.backgroundColor;
  }
};
onload = () => {
  const found = [...document.querySelectorAll('iframe')].map(frame => {
    const page = frame.contentDocument, root = page.documentElement;
    page.querySelectorAll('details').forEach(e => { e.open = true; });
    const hasText = e => [...e.childNodes].some(n => n.nodeType === 3 && n.data.trim());
    const texts = [...page.querySelectorAll('main *')].filter(hasText);
    const faint = texts.filter(ground).map(e => {
      const [a, b] = [light(getComputedStyle(e).color), light(ground(e))].sort((x, y) => y - x);
      return [e.className + ' ' + e.textContent.slice(0, 40), (a + .05) / (b + .05)];
    });
    const keys = [...page.querySelectorAll('a, summary')].filter(e => { e.focus(); return page.activeElement !== e; });
    return {width: root.clientWidth, needs: root.scrollWidth, texts: texts.length, faint, unreachable: keys.length,
      dark: light(getComputedStyle(page.body).backgroundColor) < .5};
  });
  document.body.innerHTML = '<pre id="found"></pre>';
  document.getElementById('found').textContent = JSON.stringify(found);
};
"""


def measured(text: str, directory: Path, *, dark: bool) -> list[dict[str, Any]]:
    frames = "".join(
        f'<iframe srcdoc="{escape(text)}" style="width:{w}px;height:900px;border:0"></iframe>' for w in WIDTHS
    )
    head = f'<!doctype html><meta charset="utf-8"><meta name="color-scheme" content="{"dark" if dark else "light"}">'
    file = directory / "frames.html"
    file.write_text(f"{head}{frames}<script>{MEASURE}</script>")
    command = [
        str(CHROMIUM), "--headless", "--no-sandbox", "--disable-gpu", "--hide-scrollbars",
        f"--user-data-dir={directory / 'profile'}",
        f"--blink-settings=preferredColorScheme={0 if dark else 1}", "--dump-dom", file.as_uri(),
    ]  # fmt: skip
    said = subprocess.run(command, capture_output=True, text=True, timeout=300, check=True).stdout
    found = re.search('<pre id="found">(.*?)</pre>', said, re.DOTALL)
    assert found, said[-2000:]
    answer: list[dict[str, Any]] = json.loads(unescape(found[1]))
    return answer


@pytest.mark.skipif(CHROMIUM is None, reason="no chromium, which is a package of Debian")
@pytest.mark.parametrize("dark", [False, True], ids=["light", "dark"])
def test_the_report_fits_the_width_has_enough_contrast_and_works_by_keyboard(dark: bool, tmp_path: Path) -> None:
    long = failover(name="a-name-of-a-vip-that-is-as-long-as-names-can-be-in-an-inventory")
    bad = failover(ends=False, problems=("vr1 did not come back",))

    for text in (page("Drill", [long]), page("Campaign", [long, bad])):
        for found, width in zip(measured(text, tmp_path, dark=dark), WIDTHS, strict=True):
            assert found["dark"] is dark
            assert found["needs"] <= found["width"] == width
            assert found["texts"] > 10
            assert [text for text, contrast in found["faint"] if contrast < CONTRAST] == []
            assert found["unreachable"] == 0
