// SPDX-License-Identifier: Apache-2.0
// Takes a file for a change. It is read once, so that what is applied is what was reviewed.
import { useEffect, useRef } from 'preact/hooks';
import { whyNot } from '../../session.ts';
import { attempt, Button } from '../../ui/index.ts';

const LARGEST_MIB = 64;

export interface ReadFile {
  name: string;
  raw: ArrayBuffer;
}

/** While the button is drawn, a file can also be dropped anywhere on the page. */
export function FileButton(props: { label: string; onRead: (file: ReadFile) => void }) {
  const chooser = useRef<HTMLInputElement>(null);
  const take = (file?: File) =>
    attempt(async () => {
      if (!file) return;
      if (chooser.current) chooser.current.value = '';
      if (whyNot('configure')) throw new Error(whyNot('configure'));
      if (file.size > LARGEST_MIB * 2 ** 20)
        throw new Error(`The file exceeds the limit of ${LARGEST_MIB} MiB.`);
      props.onRead({ name: file.name, raw: await file.arrayBuffer() });
    });
  useEffect(() => {
    const listening = new AbortController();
    function onDrag(event: DragEvent) {
      if (!event.dataTransfer?.types.includes('Files')) return;
      event.preventDefault();
      if (event.type === 'drop') void take(event.dataTransfer.files[0]);
    }
    addEventListener('dragover', onDrag, listening);
    addEventListener('drop', onDrag, listening);
    return () => listening.abort();
  }, []);
  return (
    <>
      <Button need="configure" title="Or drop a file here" onClick={() => chooser.current?.click()}>
        {props.label}
      </Button>
      <input ref={chooser} type="file" hidden onChange={() => take(chooser.current?.files?.[0])} />
    </>
  );
}
