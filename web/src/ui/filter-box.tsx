// SPDX-License-Identifier: Apache-2.0
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { ApiError } from '../api.ts';
import { useKeys } from '../keys.ts';
import { param, setParams } from '../router.ts';
import { Button } from './button.tsx';
import { quoteValue, suggest, hasTerms, toggleTerm, type Suggestion } from './filter-terms.ts';
import { Text } from './values.tsx';

const TYPING_MS = 350;

interface FilterBoxProps {
  label?: string;
  placeholder?: string;
  fields?: readonly Api.FilterField[];
  /** Of the list that was asked with this filter. */
  error?: ApiError;
  /** Label and term of each. */
  chips?: Record<string, string>;
  autofocus?: boolean;
}

/** The typed text, which reaches the URL after a pause. One edit is one step of Back. */
function useDraft() {
  const applied = param('q');
  const [text, setText] = useState(applied);
  const edit = useRef({ timer: 0, begun: false }).current;
  useLayoutEffect(() => {
    setText(applied);
    return () => clearTimeout(edit.timer);
  }, [applied]);
  function apply(q: string, finished: boolean) {
    clearTimeout(edit.timer);
    setText(q);
    if (q !== param('q')) setParams({ q }, { replace: edit.begun });
    edit.begun = !finished;
  }
  function type(q: string) {
    clearTimeout(edit.timer);
    setText(q);
    if (!/[:=<>,]$/.test(q)) edit.timer = window.setTimeout(() => apply(q, false), TYPING_MS);
  }
  return { text, settled: text === applied, type, finish: (q: string) => apply(q, true) };
}

function Underline({
  text,
  term,
  scrolled,
}: {
  text: string;
  term: Api.FilterError;
  scrolled: number;
}) {
  const characters = [...text];
  return (
    <div class="filter-underline" aria-hidden="true" style={{ textIndent: `${-scrolled}px` }}>
      {characters.slice(0, term.at).join('')}
      <u>{characters.slice(term.at, term.at + term.length).join('')}</u>
    </div>
  );
}

function Suggestions(props: {
  id: string;
  all: Suggestion[];
  active: number;
  take: (filter: string) => void;
}) {
  return (
    <div
      id={props.id}
      class="popup"
      role="listbox"
      aria-label="Suggestions"
      hidden={!props.all.length}
      onMouseDown={(event) => event.preventDefault()}
    >
      {props.all.map(({ label, description, filter }, index) => (
        <div
          key={label}
          id={`${props.id}-${index}`}
          role="option"
          aria-selected={index === props.active}
          onClick={() => props.take(filter)}
        >
          <code>{label}</code> <span class="dim clip">{description}</span>
        </div>
      ))}
    </div>
  );
}

function Chips(props: {
  chips: Record<string, string>;
  text: string;
  set: (filter: string) => void;
}) {
  return (
    <div class="row chips">
      {Object.entries(props.chips).map(([label, term]) => (
        <button
          key={label}
          type="button"
          class="chip"
          title={term}
          aria-pressed={hasTerms(props.text, term)}
          onClick={() => props.set(toggleTerm(props.text, term))}
        >
          {label}
        </button>
      ))}
    </div>
  );
}

/** Edits the parameter `q` of the URL. */
export function FilterBox(props: FilterBoxProps) {
  const { label = 'Filter', fields = [], error, chips } = props;
  const id = useId();
  const input = useRef<HTMLInputElement>(null);
  const { text, settled, type, finish } = useDraft();
  // null: no list; -1: nothing chosen in it
  const [active, setActive] = useState<number | null>(null);
  const [scrolled, setScrolled] = useState(0);
  const offers = active === null ? [] : suggest(text, fields);
  const chosen = offers[active ?? -1];
  const wrong = settled && !offers.length ? error?.body.filter : undefined;
  useKeys({ '/': ['Filter', () => input.current?.focus()] });
  useLayoutEffect(() => {
    if (props.autofocus) input.current?.focus();
  }, []);
  function edit(filter: string) {
    type(filter);
    setActive(/\S$/.test(filter) ? -1 : null);
  }
  function leave() {
    setActive(null);
    finish(text);
  }
  function onKeyDown(event: KeyboardEvent) {
    const act = {
      ArrowDown: () => setActive(offers.length ? ((active ?? -1) + 1) % offers.length : 0),
      ArrowUp: () => setActive(Math.max(-1, (active ?? 0) - 1)),
      Enter: () => (chosen ? edit(chosen.filter) : leave()),
      Escape: () => (offers.length ? setActive(null) : input.current?.blur()),
    }[event.key];
    if (act) event.preventDefault();
    act?.();
  }
  return (
    <div class="filter">
      <div class="filter-input">
        <input
          ref={input}
          role="combobox"
          aria-label={label}
          aria-controls={id}
          aria-expanded={offers.length > 0}
          aria-activedescendant={chosen && `${id}-${active}`}
          aria-invalid={Boolean(wrong)}
          placeholder={props.placeholder ?? label}
          autocomplete="off"
          spellcheck={false}
          value={text}
          onInput={(event) => edit(event.currentTarget.value)}
          onScroll={(event) => setScrolled(event.currentTarget.scrollLeft)}
          onClick={() => setActive(-1)}
          onBlur={() => (settled ? setActive(null) : leave())}
          onKeyDown={onKeyDown}
        />
        {wrong && <Underline text={text} term={wrong} scrolled={scrolled} />}
        {text ? (
          <Button kind="quiet" small aria-label="Clear" onClick={() => finish('')}>
            ×
          </Button>
        ) : (
          <kbd aria-hidden="true">/</kbd>
        )}
        <Suggestions id={id} all={offers} active={active ?? -1} take={edit} />
      </div>
      {wrong && (
        <div class="bad" role="alert">
          <Text>{error?.message.replace(/^filter: /, '')}</Text>{' '}
          <Button kind="quiet" small onClick={() => finish(quoteValue(text.trim()))}>
            Search for it as plain text
          </Button>
        </div>
      )}
      {chips && <Chips chips={chips} text={text} set={finish} />}
    </div>
  );
}
