# SPDX-License-Identifier: Apache-2.0
"""Reads commands from the manual, so that the site is set up and operated as an administrator would do it."""
import re

from harness.pacemaker import ROOT, edited


def page(name):
    """The name is that of a page of the guide, or a path in the source tree."""
    return (ROOT / (name if name.endswith('.md') else f'docs/guide/{name}.md')).read_text()


def section(name, heading):
    """The text up to the next heading. The heading may be abbreviated to its beginning."""
    found = re.search(rf'^##+ {re.escape(heading)}.*?(?=^##|\Z)', page(name), re.S | re.M)
    assert found, f'{name} has no heading "{heading}"'
    return found[0]


def blocks(name, heading):
    return re.findall(r'^```\w*\n(.*?)^```', section(name, heading), re.S | re.M)


def block(name, heading, changes=None, number=0):
    """A block of code. changes is {regular expression: replacement}, and each must match."""
    return edited(blocks(name, heading)[number], changes or {})


def quoted(name, beginning):
    """A command that stands within a sentence."""
    found = re.search(f'`({re.escape(beginning)}[^`]*)`', page(name))
    assert found, f'{name} has no command "{beginning}"'
    return found[1] + '\n'
