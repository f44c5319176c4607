// SPDX-License-Identifier: Apache-2.0
// One-time codes: a person adds them here, an administrator removes them under Accounts.
import { useState } from 'preact/hooks';
import { asApiError, call } from '../api.ts';
import { QR_OCTETS, qrCode } from '../qr.ts';
import { session } from '../session.ts';
import { Command, Dialog, toast } from '../ui/index.ts';
import { CodeField } from './code-field.tsx';

interface Closable {
  onClose: () => void;
}

/** The label only names the entry in the app, so a long one can be cut. */
function keyUri(label: string, secret: string): string {
  const uri = `otpauth://totp/${encodeURIComponent(label)}?secret=${secret}&issuer=x400d`;
  return uri.length <= QR_OCTETS ? uri : keyUri(label.replace(/.$/su, ''), secret);
}

/** Black on white in both themes, with the margin that scanners need. */
function QrCode({ text }: { text: string }) {
  const rows = qrCode(text);
  const size = rows.length + 8;
  const squares = rows.flatMap((row, y) =>
    row.map((dark, x) => (dark ? `M${x + 4} ${y + 4}h1v1h-1z` : '')),
  );
  return (
    <svg
      role="img"
      aria-label="QR code for your authenticator app"
      viewBox={`0 0 ${size} ${size}`}
      width={4 * size}
      height={4 * size}
      shape-rendering="crispEdges"
    >
      <rect width={size} height={size} fill="#fff" />
      <path d={squares.join('')} fill="#000" />
    </svg>
  );
}

function Enrol({ secret, onClose }: Closable & { secret: string }) {
  const [code, setCode] = useState('');
  const [error, setError] = useState<string>();
  const label = [session.value?.account?.name, session.value?.['mta-name']].join('@');
  async function run() {
    setError(undefined);
    try {
      await call('POST /totp', { body: { secret, code } });
      toast('Two-factor authentication is enabled. Sign in with the next code.');
      onClose();
    } catch (thrown) {
      setError(asApiError(thrown).message);
    }
  }
  return (
    <Dialog
      title="Two-factor authentication"
      onClose={onClose}
      submit={{ label: 'Enable 2FA', run }}
    >
      <p>Scan this QR code with an authenticator app, or enter the key below.</p>
      <QrCode text={keyUri(label, secret)} />
      <Command>{secret.replace(/.{4}\B/g, '$& ')}</Command>
      <CodeField
        required
        hint={
          error
            ? undefined
            : 'Enter the code from the app. You will then need to sign in again with the next code.'
        }
        value={code}
        onChange={setCode}
        error={error}
      />
    </Dialog>
  );
}

export function OwnSecondFactor({ onClose }: Closable) {
  const [secret, setSecret] = useState<string>();
  const own = session.value?.account;
  if (own?.totp)
    return (
      <Dialog title="Two-factor authentication" onClose={onClose}>
        <p>
          You sign in with a password and a code. To set up a new device, an administrator must
          first remove 2FA from your account, under Accounts.
        </p>
      </Dialog>
    );
  if (secret) return <Enrol secret={secret} onClose={onClose} />;
  const run = async () => setSecret((await call('POST /totp/secret')).secret);
  return (
    <Dialog title="Two-factor authentication" onClose={onClose} submit={{ label: 'Set up', run }}>
      <p>
        With two-factor authentication (2FA), signing in requires both your password and a code from
        an authenticator app. The app works offline.
      </p>
    </Dialog>
  );
}
