// SPDX-License-Identifier: Apache-2.0
// What a new MTA needs before it can exchange mail.
import { navigate } from '../../router';
import { Button, Section, State, Text } from '../../ui';
import { fieldHref } from '../connectors/links';

export function FirstSteps({ status }: { status: Api.Status }) {
  const stack =
    status.listeners[0]?.stack ??
    status.problems.find((problem) => problem.kind === 'listener')?.object;
  const addresses = status.listeners.map((listener) => listener.local).join(' and ');
  const steps = [
    {
      title: 'Name this MTA',
      done: true,
      text: `Peers will know it as ${status['mta-name']}.`,
      label: 'Change name',
      href: fieldHref(status.server, 'mta-name'),
    },
    {
      title: 'Listen for peers',
      done: Boolean(addresses),
      text: addresses ? `It listens on ${addresses}.` : 'A stack says on which address and port.',
      label: stack ? 'Change stack' : 'New stack',
      href: stack ? fieldHref(stack, 'local-addresses') : '/directory?new=stack',
    },
    {
      title: 'Connect to another MTA',
      done: false,
      text: 'You need its name, password and host, and the addresses that it serves.',
      label: 'New connector',
      href: '/connectors/new',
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
              need="configure"
              kind={step === next ? 'primary' : undefined}
              onClick={() => navigate(step.href)}
            >
              {step.label}
            </Button>
          </li>
        ))}
      </ol>
    </Section>
  );
}
