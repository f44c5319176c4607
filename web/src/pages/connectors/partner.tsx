// SPDX-License-Identifier: Apache-2.0
// The two halves of connecting to a partner: the sheet that tells how to reach us, and a connector
// that is made from the partner's sheet. x400d writes and reads the sheets.
import { useState } from 'preact/hooks';
import { call } from '../../api.ts';
import { connectorHref } from '../../live.ts';
import { useApi } from '../../resource.ts';
import { navigate } from '../../router.ts';
import { shellCommand, visible } from '../../text.ts';
import {
  Button,
  Command,
  Copy,
  Dialog,
  download,
  Loaded,
  Notice,
  Text,
  TextArea,
  TextField,
} from '../../ui/index.ts';
import { changeOf } from '../changes/change.ts';
import { ChangeDialog } from '../changes/edit.tsx';
import { FileButton, type ReadFile } from '../changes/file-button.tsx';
import { whatIsWrongWithName } from '../directory/names.ts';
import './partner.css';

/** `connector`: for the partner behind it, with what is set for that one. */
export function OwnSheet({ connector, onClose }: { connector?: Api.Dn; onClose: () => void }) {
  const own = useApi('GET /v1/partner', { query: { connector } });
  const [password, setPassword] = useState<string>();
  const sheet = own.data?.sheet;
  const reveal = async () =>
    setPassword((await call('GET /v1/partner', { query: { connector, secrets: true } })).password);
  return (
    <Dialog
      wide
      title="Our connection details"
      onClose={onClose}
      footer={
        sheet && (
          <>
            <Button onClick={() => download('partner.txt', sheet)}>Save as a file</Button>
            <Copy label="Copy details" text={sheet} />
          </>
        )
      }
    >
      <Loaded resource={own}>
        {(data) => (
          <>
            {data.remark && (
              <Notice tone="warn">
                <Text>{data.remark}</Text>
              </Notice>
            )}
            <pre class="partner-sheet">{visible(data.sheet, true)}</pre>
            {data['has-password'] && (
              <div class="row">
                <span>Our password is not included. Send it to the partner securely.</span>
                {password ? (
                  <Command>{password}</Command>
                ) : (
                  <Button small need="configure" onClick={reveal}>
                    Show password
                  </Button>
                )}
              </div>
            )}
          </>
        )}
      </Loaded>
    </Dialog>
  );
}

/** Editors on Windows may save UTF-16, which begins with a mark. */
function textOf({ raw }: ReadFile): string {
  const encoding = { 0xff: 'utf-16le', 0xfe: 'utf-16be' }[new Uint8Array(raw)[0] ?? 0];
  return new TextDecoder(encoding).decode(raw);
}

export function FromSheet({ onClose }: { onClose: () => void }) {
  const [form, setForm] = useState({ name: '', sheet: '', password: '' });
  const edit = (field: keyof typeof form) => (text: string) =>
    setForm((old) => ({ ...old, [field]: text }));
  const { sheet, password } = form;
  const name = form.name.trim();
  const attributes: Api.Attributes = password ? { 'remote-mta-password': password } : {};
  return (
    <ChangeDialog
      wide
      title="New connector from a partner’s details"
      footer={
        <a href="/connectors/new" onClick={onClose}>
          Enter details manually
        </a>
      }
      fields={['sheet', 'name', 'remote-mta-password']}
      mistakes={{ name: whatIsWrongWithName(name) }}
      command={shellCommand(['x400ctl', 'add', 'connector', name, '--from', 'partner.txt'])}
      change={changeOf('POST /v1/objects', {
        body: { class: 'connector', name, sheet, attributes },
      })}
      onApplied={({ changes: [made] }) => made && navigate(connectorHref(made.object))}
      onClose={onClose}
    >
      {(errors) => (
        <>
          <TextField
            required
            label="Name"
            placeholder="to Paris"
            value={form.name}
            onChange={edit('name')}
            error={errors.name}
          />
          <TextArea
            required
            label="The partner’s connection details"
            hint="Paste the details that the partner copied from x400ctl partner or their web console."
            class="partner-sheet"
            rows={9}
            value={sheet}
            onChange={edit('sheet')}
            error={errors.sheet}
          />
          <div>
            <FileButton label="Load from file…" onRead={(file) => edit('sheet')(textOf(file))} />
          </div>
          <TextField
            label="The partner’s password"
            type="password"
            autocomplete="new-password"
            autofocus={Boolean(errors['remote-mta-password'])}
            hint="The partner provides this separately. Leave empty if the remote MTA does not send a password."
            value={password}
            onChange={edit('password')}
            error={errors['remote-mta-password']}
          />
        </>
      )}
    </ChangeDialog>
  );
}
