// SPDX-License-Identifier: Apache-2.0
// Ctrl K: one box that finds anything.
import { useLayoutEffect, useState } from 'preact/hooks';
import type { Found } from '../pages.ts';
import { useLoad } from '../resource.ts';
import { navigate } from '../router.ts';
import { attempt, Modal, Text, type MenuItem } from '../ui/index.ts';
import { findAtOnce, findInMta } from './finders.ts';

const LINES = 14;

/** Each target is shown once. However much else fits, the first offer to search stays. */
function linesOf(all: Found[]): Found[] {
  const distinct = all.filter(
    ({ href }, index) => !href || all.findIndex((other) => other.href === href) === index,
  );
  const search = distinct.find(({ kind }) => kind === 'search');
  return distinct.filter((line, index) => index < LINES || line === search);
}

function Result({ line }: { line: Found }) {
  return (
    <>
      <span class="clip">
        <Text>{line.title}</Text>
      </span>
      <small class="grow clip">
        <Text>{line.detail}</Text>
      </small>
      <small>{line.kind}</small>
    </>
  );
}

export function Palette({ commands, onClose }: { commands: MenuItem[]; onClose: () => void }) {
  const [typed, setTyped] = useState('');
  const [active, setActive] = useState(0);
  const [entered, setEntered] = useState(false);
  const text = typed.trim();
  const asked = useLoad(text || null, (signal) => findInMta(text, signal));
  // Late answers only add lines below, so Enter takes what the operator saw.
  const found = linesOf([
    ...findAtOnce(text, commands),
    ...((asked.view === text && asked.data) || []),
  ]);
  function take({ href, run }: Found) {
    onClose();
    if (href) navigate(href);
    // Once the dialog has given back the focus.
    if (run) setTimeout(() => attempt(run));
  }
  useLayoutEffect(() => {
    if (entered && found[active]) take(found[active]);
  }, [entered, found.length]);
  useLayoutEffect(
    () => void document.getElementById(`found-${active}`)?.scrollIntoView({ block: 'nearest' }),
    [active],
  );
  function type(value: string) {
    setTyped(value);
    setActive(0);
    setEntered(false);
  }
  function onKeyDown(event: KeyboardEvent) {
    const step = { ArrowDown: 1, ArrowUp: found.length - 1 }[event.key];
    if (step) setActive((active + step) % found.length || 0);
    else if (event.key === 'Enter') setEntered(true);
    else return;
    event.preventDefault();
  }
  return (
    <Modal title="Find anything" class="palette" light onClose={onClose}>
      <input
        role="combobox"
        aria-label="Find anything"
        aria-controls="found"
        aria-expanded={found.length > 0}
        aria-activedescendant={found[active] && `found-${active}`}
        placeholder="Name, address, subject, identifier, event number, command"
        autocomplete="off"
        spellcheck={false}
        value={typed}
        onInput={(event) => type(event.currentTarget.value)}
        onKeyDown={onKeyDown}
      />
      <div
        id="found"
        class="popup"
        role="listbox"
        aria-label="Search results"
        hidden={!found.length}
      >
        {found.map((line, index) => (
          <div
            key={index}
            id={`found-${index}`}
            role="option"
            aria-selected={index === active}
            onClick={() => take(line)}
          >
            <Result line={line} />
          </div>
        ))}
      </div>
      <div role="status">
        {asked.loading ? 'Searching' : '↑ ↓ to select · Enter to open · Esc to close'}
      </div>
    </Modal>
  );
}
