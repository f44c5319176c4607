// SPDX-License-Identifier: Apache-2.0
// Widgets for lists. Each ends with an empty row, so that adding an item is only typing it.
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { count } from '../../../format.ts';
import { Button, Text } from '../../../ui/index.ts';
import { addressOf, audience, PARTS, partsOf } from './address.ts';
import { HostNote, useHostNames } from './host.tsx';
import { RecipientInput } from './recipient.tsx';
import { asShown, example, typing, type WidgetProps } from './widget.ts';

const ROWS_SHOWN = 50;

function AddressBuilder({ text, onChange }: { text: string; onChange: (text: string) => void }) {
  const parts = partsOf(text);
  if (!parts)
    return (
      <small class="card">
        This address contains fields that the form does not support. Edit it as text.
      </small>
    );
  return (
    <div class="card row">
      {Object.entries(PARTS).map(([key, label]) => (
        <label key={key} class="directory-part">
          <small>{label}</small>
          <input
            {...typing(parts[key] ?? '', (typed) =>
              onChange(addressOf({ ...parts, [key]: typed })),
            )}
          />
        </label>
      ))}
    </div>
  );
}

interface RowProps extends Pick<WidgetProps, 'dn' | 'attribute'> {
  control?: WidgetProps['control'];
  label: string;
  note: ComponentChildren;
  item: Api.AddressSpace;
  onChange: (item: Api.AddressSpace) => void;
  onRemove?: () => void;
  onRaise?: () => void;
  /** Several lines were pasted, such as a column of a spreadsheet. */
  onLines: (lines: string[]) => void;
}

function ItemInputs({ dn, attribute, control, label, item, onChange }: RowProps) {
  const type = attribute['x-type'];
  const setText = (space: string) => onChange({ ...item, space });
  if (type === 'list of recipients' || type === 'list of senders')
    return (
      <RecipientInput
        {...{ dn, control, label }}
        patterns={type === 'list of senders'}
        text={item.space}
        onChange={setText}
      />
    );
  return (
    <>
      {' '}
      <input
        class="grow"
        aria-label={label}
        placeholder={example(attribute)}
        {...control}
        {...typing(item.space, setText)}
      />
      {type === 'list of address spaces with recipients' && (
        <RecipientInput
          dn={dn}
          label={`Recipient of ${label}`}
          text={item.to ?? ''}
          onChange={(to) => onChange({ ...item, to })}
        />
      )}
    </>
  );
}

function Row(props: RowProps) {
  const { attribute, label, note, item, onChange, onRemove, onRaise } = props;
  const [building, setBuilding] = useState(false);
  const costs = attribute['x-type'] === 'list of address spaces';
  const setText = (space: string) => onChange({ ...item, space });
  const setCost = (typed: string) =>
    onChange({ ...item, cost: parseInt(typed) >= 0 ? parseInt(typed) : undefined });
  function pasted(event: ClipboardEvent) {
    const text = event.clipboardData?.getData('text/plain').trim() ?? '';
    if (!/[\r\n]/.test(text)) return;
    event.preventDefault();
    props.onLines(text.split(/[\r\n]+/).map((line) => line.trim()));
  }
  return (
    <div class="directory-item">
      <div class="row" onPaste={pasted}>
        <ItemInputs {...props} />
        {costs && (
          <label class="check dim">
            Cost{' '}
            <input
              class="directory-cost"
              inputMode="numeric"
              placeholder="1"
              {...typing(String(item.cost ?? ''), setCost)}
            />
          </label>
        )}
        {((costs && example(attribute)?.includes('=')) ||
          attribute['x-type'] === 'list of O/R addresses') && (
          <Button small aria-pressed={building} onClick={() => setBuilding(!building)}>
            Fields
          </Button>
        )}
        {!costs && (
          <Button
            small
            kind="quiet"
            aria-label={`Move up: ${label}`}
            disabled={!onRaise}
            onClick={onRaise}
          >
            ↑
          </Button>
        )}
        <Button
          small
          kind="quiet"
          aria-label={`Remove: ${label}`}
          disabled={!onRemove}
          onClick={onRemove}
        >
          ×
        </Button>
      </div>
      {building && <AddressBuilder text={item.space} onChange={setText} />}
      {costs && item.space && (
        <small>
          <Text>{audience(item.space)}</Text>
        </small>
      )}
      {note}
    </div>
  );
}

/** Hosts, IP addresses, O/R addresses, and address spaces with their costs. */
export function ListWidget({ dn, attribute, control, value, saved, onChange }: WidgetProps) {
  const [search, setSearch] = useState('');
  const [touched, setTouched] = useState(-1);
  const mappings = attribute.items?.type === 'object';
  const hosts = attribute['x-type'] === 'list of hosts';
  const names = useHostNames(dn, hosts ? ((saved ?? []) as string[]) : []);
  const items = ((value ?? []) as (string | Api.AddressSpace)[]).map((item) =>
    typeof item === 'string' ? { space: item } : item,
  );
  const rows =
    items.at(-1)?.space === '' || items.length === attribute.maxItems
      ? items
      : [...items, { space: '' }];
  function splice(at: number, removed: number, added: Api.AddressSpace[] = []) {
    const next = [...items.slice(0, at), ...added, ...items.slice(at + removed)];
    setTouched(at);
    onChange(mappings ? next : next.map(({ space }) => space));
  }
  function insertLines(at: number, lines: string[]) {
    const there = new Set(items.map(({ space }) => space));
    const added = [...new Set(lines)].filter((line) => line && !there.has(line));
    const isEmpty = !items[at]?.space;
    splice(
      isEmpty ? at : at + 1,
      isEmpty ? 1 : 0,
      added.map((space) => ({ space })),
    );
  }
  const found = new Set(
    rows
      .filter(({ space }) => space.toLowerCase().includes(search.toLowerCase()))
      .slice(0, ROWS_SHOWN),
  );
  return (
    <div class="directory-list">
      {(search || items.length > ROWS_SHOWN) && (
        <input
          type="search"
          aria-label={`Find in ${attribute.label}`}
          placeholder={`Search ${count(items.length)} items (${ROWS_SHOWN} shown)`}
          {...typing(search, setSearch)}
        />
      )}
      {rows.map((item, at) => {
        const above = item.space && items[at - 1];
        if (!found.has(item) && at !== touched && at < items.length) return null;
        return (
          <Row
            key={at}
            dn={dn}
            attribute={attribute}
            control={at ? undefined : control}
            label={`${attribute.label} ${at + 1}`}
            item={{ ...item, space: asShown(item.space, saved) }}
            note={hosts && <HostNote host={item.space.trim()} known={names} />}
            onChange={(next) => splice(at, 1, [next])}
            onLines={(lines) => insertLines(at, lines)}
            onRemove={at < items.length ? () => splice(at, 1) : undefined}
            onRaise={above ? () => splice(at - 1, 2, [item, above]) : undefined}
          />
        );
      })}
    </div>
  );
}
