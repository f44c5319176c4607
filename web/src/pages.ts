// SPDX-License-Identifier: Apache-2.0
// The pages, in the order of the navigation. Each is loaded apart from the frame.
import type { ComponentType } from 'preact';

export interface PageProps {
  /** The decoded parts of the URL's path after the page's own. */
  path: string[];
}

/** A line of the palette. */
export interface Found {
  kind: string;
  title: string;
  detail?: string;
  href?: string;
  run?: () => unknown;
}

export type Finder = (text: string, signal: AbortSignal) => Found[] | Promise<Found[]>;

export interface PageModule {
  default: ComponentType<PageProps>;
  find?: Finder;
}

export interface Page {
  path: string;
  title: string;
  /** After "g". */
  key: string;
  load: () => Promise<PageModule>;
}

const page = (path: string, title: string, key: string, load: Page['load']): Page => ({
  path,
  title,
  key,
  load,
});

/** Pages that appear in the navigation menu only while the user is in Settings. */
export const UNDER_SETTINGS = ['rules', 'changes', 'certificates', 'backup', 'accounts', 'traces'];

export const PAGES: Page[] = [
  page('now', 'Overview', 'n', () => import('./pages/now/now.tsx')),
  page('connectors', 'Connectors', 'c', () => import('./pages/connectors/connectors.tsx')),
  page('gateways', 'Gateways', 'w', () => import('./pages/gateways/gateways.tsx')),
  page('aftn', 'AFTN', 'o', () => import('./pages/aftn/aftn.tsx')),
  page('queue', 'Queues', 'q', () => import('./pages/queue/queue.tsx')),
  page('events', 'Events', 'e', () => import('./pages/events/events.tsx')),
  page('track', 'Track', 't', () => import('./pages/track/track.tsx')),
  page('traffic', 'Traffic', 'x', () => import('./pages/traffic/traffic.tsx')),
  page('route', 'Routes', 'r', () => import('./pages/route/route.tsx')),
  page('mailboxes', 'Mailboxes', 'm', () => import('./pages/mailboxes/mailboxes.tsx')),
  page('archive', 'Archive', 'i', () => import('./pages/archive/archive.tsx')),
  page('people', 'People', 'p', () => import('./pages/people/people.tsx')),
  page('directory', 'Directory', 'd', () => import('./pages/directory/directory.tsx')),
  page('cluster', 'Cluster', 'l', () => import('./pages/cluster/cluster.tsx')),
  page('settings', 'Settings', 's', () => import('./pages/settings/settings.tsx')),
  page('rules', 'Mail rules', 'z', () => import('./pages/rules/rules.tsx')),
  page('changes', 'Changes', 'v', () => import('./pages/changes/changes.tsx')),
  page('certificates', 'Certificates', 'f', () => import('./pages/certificates/certificates.tsx')),
  page('backup', 'Backup', 'b', () => import('./pages/backup/backup.tsx')),
  page('accounts', 'Accounts', 'a', () => import('./pages/accounts/accounts.tsx')),
  page('traces', 'Protocol traces', 'u', () => import('./pages/traces/traces.tsx')),
  page('help', 'Help', 'h', () => import('./pages/help/help.tsx')),
];
