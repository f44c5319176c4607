# SPDX-License-Identifier: Apache-2.0
"""What the Markdown pages refer to exists: the targets of links, and the source files that they name."""
import collections
import functools
import os
import pathlib
import re
import urllib.parse

ROOT = pathlib.Path(__file__).resolve().parents[3]
NOT_OURS = re.compile(r'\.git|\.pytest_cache|__pycache__|node_modules|build|build-.*|obj-.*')
CODE_BLOCK = re.compile(r'^ *```.*?^ *```', re.M | re.S)
CODE = re.compile(r'`([^`]+)`')
LINK = re.compile(r'\]\(([^)\s]+)[^)]*\)|^\[[^]]+\]: +(\S+)', re.M)
SOURCE_FILE = re.compile(r'[\w./-]*\w\.(c|h|inc|py|erl|ts|tsx|plan|build)')
SOURCE_PATH = re.compile(r'(src|tests)/[\w./-]+')
PLACEHOLDER = re.compile(r'NAME|FILE|SUBJECT')


def walk(root):
    """All files and folders, without asking git: a source archive has no history."""
    for folder, folders, files in os.walk(root):
        folders[:] = [name for name in folders if not NOT_OURS.fullmatch(name)]
        yield from (pathlib.Path(folder, name) for name in folders + files)


def prose(page):
    return CODE_BLOCK.sub('', page.read_text(encoding='utf-8'))


@functools.cache
def anchors(page):
    """As GitHub makes them of the headings. A repeated heading gets a number."""
    seen, found = collections.Counter(), set()
    for heading in re.findall(r'^#+ +(.*)', prose(page), re.M):
        anchor = re.sub(r'[^\w -]', '', LINK.sub('', heading).strip().lower()).replace(' ', '-')
        found.add(f'{anchor}-{seen[anchor]}' if seen[anchor] else anchor)
        seen[anchor] += 1
    return found


def broken_links(page):
    for inline, defined in LINK.findall(CODE.sub('code', prose(page))):
        link = urllib.parse.urlsplit(inline or defined)
        if link.scheme or link.netloc:
            continue
        target = page.parent / urllib.parse.unquote(link.path) if link.path else page
        if not target.exists() or (link.fragment and target.suffix == '.md'
                                   and link.fragment not in anchors(target)):
            yield inline or defined


def missing_files(page, endings):
    """A page may leave out the first folders of a path, as in `queue/queue.c` or `queue.c`. A program
    counts as present if its C file is."""
    for code in CODE.findall(prose(page)):
        for word in code.split():
            is_file = SOURCE_FILE.fullmatch(word) or SOURCE_PATH.fullmatch(word)
            if is_file and not PLACEHOLDER.search(word) and not {word.rstrip('/'), f'{word}.c'} & endings:
                yield word


def faults(root):
    paths = sorted(path.relative_to(root) for path in walk(root))
    endings = {'/'.join(path.parts[i:]) for path in paths for i in range(len(path.parts))}
    return [f'{path}: {fault}' for path in paths if path.suffix == '.md'
            for fault in (*broken_links(root / path), *missing_files(root / path, endings))]


def test_pages_refer_only_to_what_exists():
    found = faults(ROOT)
    assert not found, '\n'.join(['these do not exist:', *found])


def test_the_tests_that_the_gateway_readme_names_exist():
    tests = ROOT / 'tests'
    source = ''.join(path.read_text(errors='replace')
                     for pattern in ('unit/*/*.c', '**/test_*.py') for path in tests.glob(pattern))
    named = set(re.findall(r'`(\w+)`(?:,| \|)', (tests / 'gateway/README.md').read_text()))
    assert named and not named - set(re.findall(r'^(?:def|static void) (\w+)\(', source, re.M))


def test_no_page_has_the_marks_of_a_merge():
    pages = [page for pattern in ('*.md', 'docs/**/*.md', 'man/*') for page in ROOT.glob(pattern)]
    assert pages and not [page for page in pages if re.search(r'^[<>]{7} ', page.read_text(), re.M)]


def test_each_kind_of_fault_is_found(tmp_path):
    (tmp_path / 'src/queue').mkdir(parents=True)
    (tmp_path / 'src/queue/item.c').touch()
    (tmp_path / 'b.md').write_text('# The `x400d` queue, again\n## Twice\n## Twice\n```\n# Comment\n```\n')
    (tmp_path / 'a.md').write_text(
        '# Right\n'
        '[a](#right) [b](b.md#the-x400d-queue-again) [c](b.md#twice-1) [d](https://example.org/e) [f](src)\n'
        '`item.c` `queue/item.c` `src/queue/` `src/queue/item` `src/NAME.c` `table[i](x)`\n'
        '# Wrong\n'
        '[a](#gone) [`b`](c.md) [c](b.md#comment) [d][e]\n'
        '`tem.c` `store/item.c` `src/store` `python3 gone.py`\n'
        '[e]: b.md#twice-2\n')
    assert faults(tmp_path) == [f'a.md: {fault}' for fault in (
        '#gone', 'c.md', 'b.md#comment', 'b.md#twice-2', 'tem.c', 'store/item.c', 'src/store', 'gone.py')]
