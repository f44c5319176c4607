// SPDX-License-Identifier: Apache-2.0
// Site files: in by choosing or dropping one, out by export.
import { useState } from 'preact/hooks';
import { send } from '../../api.ts';
import { shellCommand } from '../../text.ts';
import { Checkbox, download, Menu } from '../../ui/index.ts';
import { changeOf } from './change.ts';
import { FileButton, type ReadFile } from './file-button.tsx';
import { Review } from './review.tsx';

function ApplyDialog({ name, raw, onClose }: ReadFile & { onClose: () => void }) {
  const [text] = useState(() => new TextDecoder().decode(raw));
  const [replace, setReplace] = useState(false);
  return (
    <Review
      title={`Apply ${name}`}
      label={replace ? 'Apply and remove' : 'Apply'}
      danger={replace}
      nothing="The configuration already matches this file"
      source={text}
      command={shellCommand(['x400ctl', 'apply', ...(replace ? ['--replace'] : []), `./${name}`])}
      onClose={onClose}
      change={changeOf('POST /v1/apply', {
        query: { replace, file: name },
        raw,
        headers: { 'Content-Type': 'application/yaml' },
      })}
    >
      <div class="bad">
        <Checkbox
          label="Remove anything that is not in the file"
          value={replace}
          onChange={setReplace}
        />
      </div>
    </Review>
  );
}

export function ApplyFile() {
  const [file, setFile] = useState<ReadFile>();
  return (
    <>
      <FileButton label="Apply configuration file…" onRead={setFile} />
      {file && <ApplyDialog key={file} {...file} onClose={() => setFile(undefined)} />}
    </>
  );
}

export function Export() {
  const save =
    (format: string, secrets = false) =>
    async () => {
      const answer = await send('GET /v1/export', { query: { format, secrets } });
      download(`site.${format}`, await answer.blob());
    };
  return (
    <Menu
      label="Export"
      items={[
        { label: 'YAML', run: save('yaml') },
        { label: 'JSON', run: save('json') },
        { label: 'YAML with passwords', need: 'configure', danger: true, run: save('yaml', true) },
      ]}
    />
  );
}
