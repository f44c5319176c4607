// SPDX-License-Identifier: Apache-2.0
// The fields of the form for a message.
import type { ComponentChildren } from 'preact';
import { useId, useState } from 'preact/hooks';
import { shortAddress } from '../../address.ts';
import type { Refusal } from '../../api.ts';
import { size } from '../../format.ts';
import { useApi } from '../../resource.ts';
import { visible } from '../../text.ts';
import {
  Button,
  Checkbox,
  Field,
  quoteValue,
  SelectField,
  Text,
  TextField,
} from '../../ui/index.ts';
import { REPORT_REQUESTS } from '../message/recipients.tsx';
import { ATS_PRIORITIES, AtsFields } from './ats-fields.tsx';
import { isAts, withPriority, type Draft } from './draft.ts';

/** Those that can show a refusal. */
export const FIELDS = [
  'from',
  'to',
  'cc',
  'bcc',
  'subject',
  'text',
  'attachments',
  'deferred-until-ms',
  'filing-time',
  'optional-data',
];

const PRIORITIES = (['urgent', 'normal', 'non-urgent'] as const).map(
  (word) => [word, word] as const,
);
const REPORTS = Object.entries(REPORT_REQUESTS) as [Api.ReportRequest, string][];

interface Props {
  draft: Draft;
  edit: (change: Partial<Draft>) => void;
  refusal?: Refusal;
}

const errorOf = ({ refusal }: Props, field: string) =>
  refusal?.where === field ? refusal.message : undefined;

function Sender(props: Props) {
  const { from } = props.draft;
  const id = useId();
  const boxes = useApi('GET /v1/mailboxes/search', {
    query: { filter: from && quoteValue(from), limit: 20 },
  });
  const address = boxes.data?.items.find((box) => box.name === from.trim())?.address;
  const isAsked = address && isAts(props.draft.priority);
  const mapped = useApi('GET /v1/aftn/map', isAsked ? { query: { address } } : null);
  const lacksLetters = isAsked && mapped.data && !mapped.data.there.address;
  return (
    <>
      <TextField
        label="From mailbox"
        list={id}
        hint={
          lacksLetters
            ? 'This mailbox has no AFTN address, so it cannot send to the AFTN.'
            : undefined
        }
        value={from}
        onChange={(from) => props.edit({ from })}
        error={errorOf(props, 'from')}
      />
      <datalist id={id}>
        {boxes.data?.items.map((box) => (
          <option key={box.mailbox} value={box.name} label={shortAddress(box.address)} />
        ))}
      </datalist>
    </>
  );
}

function Lines(
  props: Props & {
    label: string;
    name: 'to' | 'cc' | 'bcc' | 'text';
    placeholder?: string;
    hint?: string;
  },
) {
  const { draft, name, placeholder } = props;
  const rows = name === 'text' ? 6 : Math.min(5, draft[name].split('\n').length);
  return (
    <Field label={props.label} hint={props.hint} error={errorOf(props, name)}>
      {(control) => (
        <textarea
          {...control}
          {...{ rows, placeholder }}
          spellcheck={false}
          autofocus={name === (draft.to ? 'text' : 'to')}
          value={draft[name]}
          onInput={(event) => props.edit({ [name]: event.currentTarget.value })}
        />
      )}
    </Field>
  );
}

function Attachments(props: Props) {
  const { files } = props.draft;
  function attach(input: HTMLInputElement) {
    props.edit({ files: [...files, ...(input.files ?? [])] });
    input.value = '';
  }
  return (
    <Field label="Attachments" error={errorOf(props, 'attachments')}>
      {(control) => (
        <div class="row">
          <span class="button mailboxes-attach">
            Add files…
            <input
              {...control}
              type="file"
              multiple
              onChange={(event) => attach(event.currentTarget)}
            />
          </span>
          {files.map((file, index) => (
            <span key={index} class="command">
              <Text>{file.name}</Text>
              <small>{size(file.size)}</small>
              <Button
                kind="quiet"
                small
                aria-label={`Remove ${visible(file.name)}`}
                onClick={() => props.edit({ files: files.filter((other) => other !== file) })}
              >
                ×
              </Button>
            </span>
          ))}
        </div>
      )}
    </Field>
  );
}

/** The children are placed below the text, where they stay visible even if the form is long. */
export function ComposeFields(props: Props & { children: ComponentChildren }) {
  const { draft, edit } = props;
  const [copies, setCopies] = useState(Boolean(draft.cc || draft.bcc));
  return (
    <div class="mailboxes-form">
      <Sender {...props} />
      <Lines
        {...props}
        label="To"
        name="to"
        placeholder="Names or AFTN, O/R or Internet addresses, one per line"
      />
      {copies ? (
        <>
          <Lines {...props} label="Cc" name="cc" />
          <Lines
            {...props}
            label="Bcc"
            name="bcc"
            placeholder="These recipients are hidden from all other recipients"
          />
        </>
      ) : (
        <Button kind="quiet" small onClick={() => setCopies(true)}>
          Add Cc or Bcc
        </Button>
      )}
      <TextField
        label="Subject"
        value={draft.subject}
        onChange={(subject) => edit({ subject })}
        error={errorOf(props, 'subject')}
      />
      <Lines
        {...props}
        label="Text"
        name="text"
        hint={
          draft.about?.forward && 'The forwarded message follows unchanged, with its attachments.'
        }
      />
      {props.children}
      <Attachments {...props} />
      <div class="mailboxes-options">
        <SelectField
          label="Priority"
          options={[...PRIORITIES, ...ATS_PRIORITIES]}
          value={draft.priority}
          onChange={(priority) => edit(withPriority(draft, priority))}
        />
        <SelectField
          label="Report"
          options={REPORTS}
          value={draft.report}
          onChange={(report) => edit({ report })}
        />
        <TextField
          label="Not before (UTC)"
          type="datetime-local"
          max="9999-12-31T00:00"
          value={draft.deferred}
          onChange={(deferred) => edit({ deferred })}
          error={errorOf(props, 'deferred-until-ms')}
        />
        {isAts(draft.priority) && (
          <AtsFields draft={draft} edit={edit} errorOf={(field) => errorOf(props, field)} />
        )}
      </div>
      <Checkbox
        label="Request a read receipt"
        value={draft.receipt || draft.priority === 'SS'}
        onChange={(receipt) => edit({ receipt })}
      />
    </div>
  );
}
