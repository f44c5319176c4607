// SPDX-License-Identifier: Apache-2.0
// People from a spreadsheet and to one. x400d reads and writes the sheet; the page only passes it on.
import { useState } from 'preact/hooks';
import { send } from '../../api.ts';
import { shellCommand } from '../../text.ts';
import { Button, Dialog, download, HelpLink, Menu, SelectField, TextArea } from '../../ui/index.ts';
import { changeOf } from '../changes/change.ts';
import { FileButton } from '../changes/file-button.tsx';
import { Review } from '../changes/review.tsx';
import { useSites } from '../directory/schema.ts';
import './sheets.css';

/** The review counts all changes, and shows so many. */
const REVIEWED = 200;
const EXAMPLE = 'name\tmember of\tclass\nSales\t\tlist\nBen Jones\tSales';
/** Of files that are not Unicode. x400ctl takes any other. */
const ENCODINGS = [
  ['', 'Unicode, or Western European'],
  ['windows-1250', 'Central European (Windows-1250)'],
  ['windows-1251', 'Cyrillic (Windows-1251)'],
  ['windows-1253', 'Greek (Windows-1253)'],
  ['windows-1254', 'Turkish (Windows-1254)'],
  ['windows-1257', 'Baltic (Windows-1257)'],
] as const;

interface Sheet {
  /** Absent: the cells were pasted. */
  name?: string;
  raw: ArrayBuffer | string;
}

/** Encoding and site are chosen here, where their effect is seen. */
function ImportReview(props: { sheet: Sheet; back: () => void; done: () => void }) {
  const { name, raw } = props.sheet;
  const sites = useSites();
  const [site, setSite] = useState<string>();
  const [encoding, setEncoding] = useState<string>();
  return (
    <Review
      title={`Import ${name ?? 'the pasted cells'}`}
      label="Import"
      cancel="Back"
      nothing="The directory already matches the imported data"
      command={shellCommand([
        ...['x400ctl', 'import'],
        ...(site ? ['--site', site] : []),
        ...(encoding ? ['--encoding', encoding] : []),
        name ? `./${name}` : '-',
      ])}
      onClose={props.back}
      onApplied={props.done}
      change={changeOf('POST /v1/sheet', {
        query: { site, encoding, file: name, limit: REVIEWED },
        raw,
        headers: { 'Content-Type': 'text/csv' },
      })}
    >
      {name && (
        <SelectField
          label="File encoding"
          hint="Choose another encoding if the file is rejected or names are displayed incorrectly."
          value={encoding ?? ''}
          onChange={(chosen) => setEncoding(chosen || undefined)}
          options={[...ENCODINGS]}
        />
      )}
      {sites.length > 1 && (
        <SelectField
          label="Site"
          value={site ?? ''}
          onChange={(chosen) => setSite(chosen || undefined)}
          options={[['', 'This MTA’s site'], ...sites.map(({ dn, name }) => [dn, name] as const)]}
        />
      )}
    </Review>
  );
}

/** Closing the review leads back here, so that pasted cells can be corrected. */
function ImportDialog({ onClose }: { onClose: () => void }) {
  const [cells, setCells] = useState('');
  const [sheet, setSheet] = useState<Sheet>();
  if (sheet) return <ImportReview sheet={sheet} done={onClose} back={() => setSheet(undefined)} />;
  return (
    <Dialog
      wide
      title="Import people"
      onClose={onClose}
      footer={<FileButton label="Choose a file…" onRead={setSheet} />}
      submit={{
        label: 'Review and save',
        kind: 'primary',
        need: 'configure',
        disabled: !cells.trim() && 'Paste cells, or choose a file',
        run: () => setSheet({ raw: cells }),
      }}
    >
      <p>
        Paste cells from a spreadsheet, or choose a CSV file or an Exchange directory export. You
        can review the changes before they are applied.{' '}
        <HelpLink page="x400-sheet.5" entry="class" />
      </p>
      <TextArea
        label="Cells"
        hint="The first row contains the column headings, such as name, given name, surname, address, e-mail, member of. Each new list requires its own row, with “list” in the class column."
        class="people-cells"
        rows={10}
        wrap="off"
        autofocus
        placeholder={EXAMPLE}
        value={cells}
        onChange={setCells}
      />
    </Dialog>
  );
}

export function ImportPeople() {
  const [open, setOpen] = useState(false);
  return (
    <>
      <Button need="configure" onClick={() => setOpen(true)}>
        Import…
      </Button>
      {open && <ImportDialog onClose={() => setOpen(false)} />}
    </>
  );
}

export function ExportPeople() {
  const sites = useSites();
  const save = (form: string, site?: Api.Dn) => async () => {
    const answer = await send('GET /v1/sheet', { query: { form, site } });
    download(form === 'plain' ? 'people.csv' : 'people-exchange.csv', await answer.blob());
  };
  const items = (sites.length > 1 ? sites : [undefined]).flatMap((site) => {
    const of = site ? `${site.name}: ` : '';
    return [
      { label: `${of}Spreadsheet (CSV)`, run: save('plain', site?.dn) },
      { label: `${of}For Exchange’s Directory Import`, run: save('exchange', site?.dn) },
    ];
  });
  return <Menu label="Export" items={items} />;
}
