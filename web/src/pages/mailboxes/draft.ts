// SPDX-License-Identifier: Apache-2.0
// What is typed into the form, how it starts, and how it is sent.
import { signal } from '@preact/signals';
import { typedAddress } from '../../address.ts';
import { ApiError, call } from '../../api.ts';
import { now } from '../../clock.ts';
import { size } from '../../format.ts';
import { visible } from '../../text.ts';
import { loadMailbox } from './names.ts';

/** x400-admin takes 16 MiB, the text included. */
const FILES_MAX = 15 * 1024 * 1024;
const TEST_SUBJECT = 'Test';

export interface Draft {
  title: string;
  /** A sentence without its full stop. */
  warning?: string;
  /** The name of a mailbox. */
  from: string;
  /** Names, O/R addresses or Internet addresses, one a line; AFTN addresses may share one. */
  to: string;
  cc: string;
  bcc: string;
  subject: string;
  text: string;
  files: File[];
  /** One of air navigation makes it an ATS message, which alone has the next three. */
  priority: Api.Priority | Api.AtsPriority;
  filingTime: string;
  optionalData: string;
  extended: boolean;
  report: Api.ReportRequest;
  receipt: boolean;
  /** As <input type=datetime-local> has it, in UTC. */
  deferred: string;
  about?: Pick<Console.Form, 'in-reply-to' | 'forward'>;
  /** The envelope or heading whose security label it repeats. */
  labelled?: Api.Envelope | Api.DecodedMessage;
}

/** How the open form began. */
export const composing = signal<Draft | null>(null);
/** Counts up whenever this tab has changed a mailbox. */
export const mailboxChanges = signal(0);

export function writeNew(from: string, start?: Partial<Draft>): void {
  composing.value = {
    title: 'New message',
    from,
    to: '',
    cc: '',
    bcc: '',
    subject: '',
    text: '',
    files: [],
    priority: 'normal',
    filingTime: '',
    optionalData: '',
    extended: false,
    report: 'non-delivery',
    receipt: false,
    deferred: '',
    ...start,
  };
}

export function writeTest(from: string, to = ''): void {
  writeNew(from, {
    title: 'Send a test message',
    to: typedAddress(to),
    subject: TEST_SUBJECT,
    text: 'This is a test. Please ignore it.',
    report: 'delivery',
  });
}

/** A field cannot mark invisible characters, so what others wrote enters it with those spelt out. */
const prefixed = (prefix: string, subject = '') =>
  visible(
    subject.toLowerCase().startsWith(prefix.toLowerCase()) ? subject : `${prefix} ${subject}`,
  );

/** Some gateways write identifiers that X.420 forbids. Their messages can still be answered. */
const isLegal = (id?: Api.IpmId) => id && /^[a-z\d '()+,\-./:=?]{0,64}$/i.test(id.local);

const addresses = (people: readonly (Api.Correspondent | undefined)[] = []) =>
  people.flatMap((person) => person?.address ?? []);

/** To those whom the heading names for replies, else to its authors, else to its originator. */
export function writeReply(
  from: string,
  entry: Api.Entry,
  reading: Api.DecodedMessage,
  toAll = false,
): void {
  const named = [reading['reply-to'], reading['authorized-by'], [reading.from]]
    .map(addresses)
    .find((list) => list.length);
  const to = reading.mail?.unanswerable ? [] : (named ?? [entry.originator]);
  const served = [...to, entry['this-recipient']?.address];
  const others = [...addresses(reading.to), ...addresses(reading.cc)].filter(
    (address) => !served.includes(address),
  );
  const quoted = reading.parts
    ?.find((part) => part.text)
    ?.text?.trimEnd()
    .replace(/^/gm, '> ');
  writeNew(from, {
    title: 'Reply',
    warning: reading.mail?.['reply-problem'],
    to: to.map(typedAddress).join('\n'),
    cc: toAll ? [...new Set(others)].map(typedAddress).join('\n') : '',
    subject: prefixed('Re:', reading.subject),
    labelled:
      (reading['security-label-rank'] ?? 0) > (entry['security-label-rank'] ?? 0) ? reading : entry,
    // The content may have labels that the reply lacks, so its text is not quoted.
    text: quoted && !reading['security-label'] ? `${visible(quoted, true)}\n\n` : '',
    about: { 'in-reply-to': isLegal(reading.id) ? reading.id : undefined },
    // Teleprinters have no sign for a quotation, and the answer to distress is no distress itself.
    ...(reading.ats && {
      priority: reading.ats.priority === 'SS' ? 'DD' : reading.ats.priority,
      extended: reading.ats.extended,
      subject: '',
      text: '',
    }),
  });
}

export function writeForward(
  from: string,
  forward: Console.Form['forward'],
  labelled: Api.Envelope,
  subject?: string,
): void {
  writeNew(from, {
    title: 'Forward',
    subject: prefixed('Fwd:', subject),
    about: { forward },
    labelled,
  });
}

const lines = (text: string): string[] =>
  text
    .split('\n')
    .map((line) => line.trim())
    .filter(Boolean);

/**
 * The recipients of a field, as typed. Words of eight capitals are AFTN addresses. In an ATS message
 * they may be in small letters too, but a name such as "Margaret Anderson" stays whole.
 */
export const typedRecipients = (draft: Draft, field: 'to' | 'cc' | 'bcc'): string[] =>
  lines(draft[field]).flatMap((line) => {
    const words = line.split(/[\s,;]+/).filter(Boolean);
    const letters = isAts(draft.priority) ? /^([A-Z]{8}|[a-z]{8})$/ : /^[A-Z]{8}$/;
    return words.length && words.every((word) => letters.test(word))
      ? words.map((word) => word.toUpperCase())
      : line;
  });

export const isAts = (priority: Draft['priority']): priority is Api.AtsPriority =>
  priority.length === 2;

/** A subject does not reach the AFTN, and the preset one would hide the text in lists. */
export const withPriority = (draft: Draft, priority: Draft['priority']): Partial<Draft> =>
  isAts(priority) && draft.subject === TEST_SUBJECT ? { priority, subject: '' } : { priority };

/** The basic service carries nothing but one text. */
export const needsExtendedHeading = (draft: Draft): boolean =>
  draft.files.length > 0 || Boolean(draft.about?.forward);

/** Sending an unchanged draft again must give the same message, even in another minute. */
const filingTimes = new WeakMap<Draft, string>();

function filingTime(draft: Draft): string {
  const time =
    filingTimes.get(draft) ?? new Date(now.peek()).toISOString().slice(8, 16).replace(/\D/g, '');
  filingTimes.set(draft, time);
  return draft.filingTime.trim() || time;
}

function priorityFields(draft: Draft): Partial<Console.Form> {
  if (!isAts(draft.priority)) return { priority: draft.priority };
  return {
    ats: draft.priority,
    'filing-time': filingTime(draft),
    'optional-data': draft.optionalData.trim() || undefined,
    extended: draft.extended || needsExtendedHeading(draft),
  };
}

/** An unchanged draft keeps its key, so pressing Send again after a lost answer sends nothing twice. */
const keys = new WeakMap<Draft, string>();

export async function submit(draft: Draft, probe: boolean): Promise<Api.SentMessage> {
  const { files } = draft;
  if (new Blob(files).size > FILES_MAX) {
    const message = `Attachments must not exceed ${size(FILES_MAX)} in total. Use x400ctl send for larger files.`;
    throw new ApiError(
      413,
      { error: 'too-large', message, where: 'attachments' },
      'POST /v1/mail/send',
    );
  }
  const form: Console.Form = {
    from: (await loadMailbox(draft.from.trim(), 'from')).mailbox,
    to: typedRecipients(draft, 'to'),
    cc: typedRecipients(draft, 'cc'),
    bcc: typedRecipients(draft, 'bcc'),
    subject: draft.subject || undefined,
    text: draft.text.replace(/\r?\n/g, '\r\n'),
    attachments: files.map((file) => ({ name: file.name, length: file.size })),
    ...priorityFields(draft),
    report: probe ? 'delivery' : draft.report,
    receipt: draft.receipt,
    'deferred-until-ms': draft.deferred ? Date.parse(`${draft.deferred}Z`) : undefined,
    probe,
    'security-label-field': draft.labelled?.['security-label-field'],
    ...draft.about,
  };
  if (!keys.has(draft)) keys.set(draft, crypto.randomUUID());
  return call('POST /v1/mail/send', {
    raw: new Blob([JSON.stringify(form), '\n', ...files]),
    headers: {
      'Content-Type': 'application/octet-stream',
      'Idempotency-Key': `${keys.get(draft)}${probe ? '-probe' : ''}`,
    },
  });
}
