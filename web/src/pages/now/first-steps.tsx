// SPDX-License-Identifier: Apache-2.0
// Leads through what a new MTA needs: a name, a stack, a mailbox, a first message and a partner.
import { useState } from 'preact/hooks';
import { live } from '../../live.ts';
import { useApi } from '../../resource.ts';
import { navigate } from '../../router.ts';
import { Button, Section, State, Text } from '../../ui/index.ts';
import { fieldHref } from '../connectors/links.ts';
import { FromSheet, OwnSheet } from '../connectors/partner.tsx';
import { newHref } from '../directory/names.ts';
import { writeTest } from '../mailboxes/draft.ts';
import { NewMailboxDialog } from '../mailboxes/new-mailbox.tsx';

interface Step {
  title: string;
  /** Absent: we cannot know. */
  done?: boolean;
  text: string;
  label: string;
  need?: 'configure' | 'operate';
  disabled?: string | false;
  run: () => void;
}

function serverSteps(status: Api.Status): Step[] {
  const listeners = status.listeners.filter(({ serves }) => serves !== 'users');
  const stack =
    listeners[0]?.stack ?? status.problems.find((problem) => problem.kind === 'listener')?.object;
  const addresses = listeners.map((listener) => listener.local).join(' and ');
  return [
    {
      title: 'Name this MTA',
      done: true,
      text: `This MTA identifies itself to partners as ${status['mta-name']}.`,
      label: 'Change name',
      need: 'configure',
      run: () => navigate(fieldHref(status.server, 'mta-name')),
    },
    {
      title: 'Accept inbound connections',
      done: Boolean(addresses),
      text: addresses
        ? `This MTA is listening on ${addresses}.`
        : 'A stack sets the address and port to listen on.',
      label: stack ? 'Change stack' : 'New stack',
      need: 'configure',
      run: () => navigate(stack ? fieldHref(stack, 'local-addresses') : newHref('stack')),
    },
  ];
}

/** The mailboxes that x400ctl init makes do not count as somebody's. */
function useMailSteps(createMailbox: () => void): Step[] {
  const mailboxes = useApi(
    'GET /v1/directory',
    { query: { class: 'mailbox', limit: 3 } },
    { on: [live.revision.value] },
  ).data?.items;
  const sent = useApi('GET /v1/track/search', { query: { limit: 1 } }).data?.items.length;
  const person = mailboxes?.find(({ name }) => !/^(postmaster|dead-letters)$/i.test(name));
  const first = person ?? mailboxes?.at(-1);
  return [
    {
      title: 'Create a mailbox',
      done: Boolean(person),
      text: person
        ? `${person.name} has a mailbox.`
        : 'Enter a name, and the address is derived from it.',
      label: 'New mailbox',
      need: 'configure',
      run: createMailbox,
    },
    {
      title: 'Send a message',
      done: Boolean(sent),
      text: sent
        ? 'The Track page shows its delivery status.'
        : 'Send a test message to the new mailbox and check that it arrives.',
      label: 'Send a test',
      need: 'operate',
      disabled: !first && 'Create a mailbox first',
      run() {
        if (!first) return;
        writeTest(first.name, first.address);
        navigate(`/mailboxes/${encodeURIComponent(first.dn)}`);
      },
    },
  ];
}

export function FirstSteps({ status }: { status: Api.Status }) {
  const [dialog, setDialog] = useState<'mailbox' | 'own' | 'theirs'>();
  const close = () => setDialog(undefined);
  const steps: Step[] = [
    ...serverSteps(status),
    ...useMailSteps(() => setDialog('mailbox')),
    {
      title: 'Share connection details',
      text: 'Send the partner our connection details.',
      label: 'Show our details',
      run: () => setDialog('own'),
    },
    {
      title: 'Connect to the partner',
      done: false,
      text: 'Import the partner’s connection details, or enter its name, password, host and addresses.',
      label: 'New connector',
      need: 'configure',
      run: () => setDialog('theirs'),
    },
  ];
  const next = steps.find((step) => !step.done);
  return (
    <Section title="First steps">
      <ol class="first-steps">
        {steps.map((step, i) => (
          <li key={step.title}>
            <State tone={step.done ? 'ok' : 'busy'}>{step.done ? 'done' : 'to do'}</State>
            <strong>
              {i + 1}. {step.title}
            </strong>
            <p class="dim">
              <Text>{step.text}</Text>
            </p>
            <Button
              need={step.need}
              disabled={step.disabled}
              kind={step === next ? 'primary' : undefined}
              onClick={step.run}
            >
              {step.label}
            </Button>
          </li>
        ))}
      </ol>
      {dialog === 'mailbox' && <NewMailboxDialog onClose={close} />}
      {dialog === 'own' && <OwnSheet onClose={close} />}
      {dialog === 'theirs' && <FromSheet onClose={close} />}
    </Section>
  );
}
