// SPDX-License-Identifier: Apache-2.0
// All files of certificates and revocation lists, those that need an operator first.
import { call } from '../../api.ts';
import { plural } from '../../format.ts';
import { live } from '../../live.ts';
import { useApi } from '../../resource.ts';
import { param } from '../../router.ts';
import { iso } from '../../time.ts';
import {
  Button,
  CopyAsCtl,
  Empty,
  Grid,
  Loaded,
  PageHead,
  Split,
  State,
  toast,
  type Column,
} from '../../ui/index.ts';
import { CertificateFile } from './file.tsx';
import { certificateHref, commonName, isOfConsole, purposeOf, STATES, userOf } from './words.ts';
import './certificates.css';

type File = Api.Certificate;

const rank = (file: File) => Object.keys(STATES).indexOf(file.state);

function nameIn({ contents: [first], file }: File): string {
  return first ? commonName(first.subject ?? first.issuer) : file;
}

const COLUMNS: Column<File>[] = [
  {
    title: 'State',
    width: 104,
    cell: ({ state }) => <State tone={STATES[state][0]}>{STATES[state][1]}</State>,
  },
  { title: 'Subject', width: 120, grow: 2, cell: nameIn },
  { title: 'Purpose', width: 136, cell: purposeOf },
  { title: 'Expires', width: 100, cell: (file) => iso(file['ends-ms'] ?? NaN).slice(0, 10) },
  {
    title: 'Used by',
    width: 120,
    grow: 2,
    optional: true,
    cell: (file) =>
      (isOfConsole(file) ? 'web console' : file['used-by'].map(userOf).join(', ')) +
      (file.node ? ` on ${file.node}` : ''),
  },
  {
    title: 'Issuer',
    width: 120,
    grow: 2,
    optional: true,
    cell: ({ contents }) => commonName(contents[0]?.issuer),
  },
  { title: 'File', width: 260, grow: 3, optional: true, cell: ({ file }) => file },
];

/** A link from Overview names only the file, so the use with the worst state is selected. */
function chosen(files: readonly File[]): File | undefined {
  const fits = (name: string, value?: string) => !param(name) || param(name) === value;
  return files.find(
    ({ file, attribute, node }) =>
      file === param('file') && fits('as', attribute) && fits('node', node),
  );
}

const inUse = (files: readonly File[]) =>
  files.map((file) => JSON.stringify([certificateHref(file), file.contents]));

export default function Certificates() {
  const list = useApi('GET /v1/certificates', {}, { every: 3000, on: [live.revision.value] });
  const files = [...(list.data ?? [])].sort((a, b) => rank(a) - rank(b));
  const due = files.filter(({ state }) => state !== 'ok').length;
  const open = chosen(files);
  async function reload() {
    const after = await call('POST /v1/certificates/reload');
    const renewed = inUse(after).filter((one) => !inUse(files).includes(one)).length;
    list.reload();
    toast(
      renewed
        ? `${plural(renewed, 'renewed file is', 'renewed files are')} now in use.`
        : 'Files reloaded. The certificates in use have not changed.',
    );
  }
  const reloading = (
    <Button need="operate" onClick={reload}>
      Reload files
    </Button>
  );
  const note =
    files.length > 0 && (due ? plural(due, 'needs attention', 'need attention') : 'all valid');
  return (
    <Split detail={open && <CertificateFile file={open}>{reloading}</CertificateFile>}>
      <PageHead title="Certificates" note={note}>
        <CopyAsCtl args={['certificates']} />
        {!open && reloading}
      </PageHead>
      <Loaded resource={list}>
        {() => (
          <Grid
            main
            label="Certificates"
            columns={COLUMNS}
            rows={files}
            id={certificateHref}
            href={certificateHref}
            current={open && certificateHref(open)}
            empty={
              <Empty
                title="No certificate is configured"
                action={<a href="/help/x400-site.5#certificate">How to configure a certificate</a>}
              >
                Mail to other MTAs is sent unencrypted. To use TLS, configure a certificate, private
                key and trust anchors on a stack.
              </Empty>
            }
          />
        )}
      </Loaded>
    </Split>
  );
}
