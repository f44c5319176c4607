// SPDX-License-Identifier: Apache-2.0
// The Settings page, which links to rarely used pages and to features hidden from the menu.
import type { ComponentChildren } from 'preact';
import { useFeatures } from '../../features.ts';
import { live } from '../../live.ts';
import { PAGES, UNDER_SETTINGS } from '../../pages.ts';
import { PageHead, Section, State } from '../../ui/index.ts';
import { objectHref } from '../directory/names.ts';
import './settings.css';

const PURPOSES: Record<string, string> = {
  rules: 'Reject, hold, redirect or copy the mail that matches a condition.',
  changes: 'View the change history, revert a revision, and apply or export a configuration file.',
  certificates: 'View the certificates for TLS and strong authentication, and their expiry dates.',
  backup: 'Download a backup of the store, and see how to restore it.',
  accounts: 'Manage web console accounts and active sessions.',
  traces: 'Capture the traffic of a connector or a client for analysis with Wireshark or x400dump.',
  gateways: 'Exchange mail with the Internet.',
  aftn: 'Connect to an aeronautical teleprinter circuit.',
  archive: 'Archive and search all mail sent and received by local mailboxes.',
  cluster: 'Run on several nodes, and monitor other MTAs.',
};

interface EntryProps {
  href: string;
  title?: string;
  purpose?: string;
  children?: ComponentChildren;
}

function Entry({ href, title, purpose, children }: EntryProps) {
  return (
    <a class="card settings-entry" href={href}>
      <strong>{title}</strong>
      <span class="grow dim">{purpose}</span>
      {children}
    </a>
  );
}

const pageEntry = (path: string): EntryProps => ({
  href: `/${path}`,
  title: PAGES.find((page) => page.path === path)?.title,
  purpose: PURPOSES[path],
});

export default function Settings() {
  const { known, has } = useFeatures();
  const server = live.status.value?.server;
  return (
    <>
      <PageHead title="Settings" />
      <Section title="Administration">
        {server && (
          <Entry
            href={objectHref(server)}
            title="Server"
            purpose="Change this MTA’s name, password, size limits, timeouts and retention periods."
          />
        )}
        {UNDER_SETTINGS.map((path) => (
          <Entry key={path} {...pageEntry(path)} />
        ))}
      </Section>
      <Section title="Features">
        <p class="dim">Features appear in the navigation menu when they are in use.</p>
        {Object.entries(has).map(([path, used]) => (
          <Entry key={path} {...pageEntry(path)}>
            {known && (used ? <State tone="ok">in use</State> : <span>Set up</span>)}
          </Entry>
        ))}
      </Section>
    </>
  );
}
