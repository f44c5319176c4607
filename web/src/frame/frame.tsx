// SPDX-License-Identifier: Apache-2.0
// What surrounds every page.
import { computed, signal, useSignalEffect } from '@preact/signals';
import { activeAlerts } from '../alerts.ts';
import { now } from '../clock.ts';
import { useKeys, type Keys } from '../keys.ts';
import { live, paused, stale } from '../live.ts';
import { PAGES } from '../pages.ts';
import { prefer, preferences } from '../preferences.ts';
import { useLoad } from '../resource.ts';
import { back, navigate, segments, wall } from '../router.ts';
import { session } from '../session.ts';
import { visible } from '../text.ts';
import { formatTime } from '../time.ts';
import { headTitle, Menu, State, Text, Toasts } from '../ui/index.ts';
import { Banners } from './banners.tsx';
import { KeyList, OwnPassword, PreferencesDialog } from './dialogs.tsx';
import { Navigation } from './navigation.tsx';
import { Outlet } from './outlet.tsx';
import { Palette } from './palette.tsx';
import { signOut } from './sign-in.tsx';

const layer = signal<'palette' | 'keys' | 'preferences' | 'password' | 'factor' | null>(null);
const show = (name: typeof layer.value) => () => (layer.value = name);
const mtaName = computed(
  () => live.status.value?.['mta-name'] ?? session.value?.['mta-name'] ?? 'x400d',
);

const COMMANDS = [
  { label: 'Preferences', run: show('preferences') },
  { label: 'Keyboard shortcuts', run: show('keys') },
  { label: 'Wall screen', run: () => navigate('/now?wall') },
  { label: 'Change password', run: show('password') },
  { label: 'Two-factor authentication', run: show('factor') },
  { label: 'Sign out', run: signOut },
];

const KEYS: Keys = {
  'Ctrl k': ['Find anything', show('palette')],
  '?': ['Shortcuts and help', show('keys')],
  Escape: ['Back', back],
  u: [
    'Switch between UTC and local time',
    () => prefer({ localTime: !preferences.value.localTime }),
  ],
  p: ['Pause or resume list updates', () => (paused.value = !paused.value)],
  ...Object.fromEntries(
    PAGES.map(({ key, title, path }) => [`g ${key}`, [title, () => navigate(`/${path}`)]]),
  ),
};

/** Few people open it, so it is fetched only then. */
function OwnSecondFactor({ onClose }: { onClose: () => void }) {
  const module = useLoad('second factor', () => import('./second-factor.tsx')).data;
  return module ? <module.OwnSecondFactor onClose={onClose} /> : null;
}

function Clock() {
  const { localTime: local, dayTimeGroup } = preferences.value;
  const ms = now.value;
  return (
    <span role="timer">
      <strong>{formatTime(ms, ms, { local, dayTimeGroup })}</strong>{' '}
      <small>
        {local && 'local, '}
        {formatTime(ms, ms, { local: !local, precision: 'minute' })}
        {!local && ' local'}
      </small>
    </span>
  );
}

function ActiveNode() {
  const node = live.status.value?.node;
  const states = Object.values(live.status.value?.nodes ?? {});
  const ready = states.filter((state) => state === 'ready').length;
  if (!node) return null;
  if (states.length && !stale.value) {
    return (
      <State tone={ready === states.length ? 'ok' : ready ? 'warn' : 'bad'}>
        <Text>{`on ${node}, ${ready} of ${states.length} nodes ready`}</Text>
      </State>
    );
  }
  return (
    <State tone={stale.value ? 'off' : 'ok'}>
      <Text>{`${stale.value ? 'last seen' : 'active'} on ${node}`}</Text>
    </State>
  );
}

function Header() {
  const { name = '', role = '' } = session.value?.account ?? {};
  return (
    <header class="frame-top">
      <button class="button frame-skip" onClick={() => document.querySelector('main')?.focus()}>
        Skip to main content
      </button>
      <a class="frame-name clip" href="/now">
        <Text>{mtaName.value}</Text>
      </a>
      <span class="grow clip">
        <ActiveNode />
      </span>
      <button class="button frame-find" onClick={show('palette')}>
        Find anything <kbd>Ctrl K</kbd>
      </button>
      <Clock />
      <Menu kind="quiet" label={`${visible(name)} · ${role}`} items={COMMANDS} />
    </header>
  );
}

export function Frame() {
  useKeys(KEYS);
  useSignalEffect(() => {
    const title = headTitle.value || PAGES.find(({ path }) => path === segments.value[0])?.title;
    const mark = stale.value ? '!' : activeAlerts.value.length;
    document.title = visible(`${mark ? `(${mark}) ` : ''}${title ?? ''} · ${mtaName.value}`);
  });
  return (
    <>
      <div class={`frame ${wall.value ? 'wall' : ''} ${stale.value ? 'stale' : ''}`}>
        <Header />
        <Banners />
        <Navigation />
        <Outlet />
        <Toasts ofPage />
      </div>
      <Toasts />
      {layer.value === 'palette' && <Palette commands={COMMANDS} onClose={show(null)} />}
      {layer.value === 'keys' && <KeyList onClose={show(null)} />}
      {layer.value === 'preferences' && <PreferencesDialog onClose={show(null)} />}
      {layer.value === 'factor' && <OwnSecondFactor onClose={show(null)} />}
      {layer.value === 'password' && <OwnPassword onClose={show(null)} />}
    </>
  );
}
