// SPDX-License-Identifier: Apache-2.0
// The fields that an ATS message of air navigation has beyond those of any message.
import { SelectField, TextField } from '../../ui/index.ts';
import { needsExtendedHeading, type Draft } from './draft.ts';

export const ATS_PRIORITIES = [
  ['SS', 'ATS: SS, distress'],
  ['DD', 'ATS: DD, urgency'],
  ['FF', 'ATS: FF, flight safety'],
  ['GG', 'ATS: GG, weather, NOTAM'],
  ['KK', 'ATS: KK, administrative'],
] as const;

const SERVICES = [
  ['basic', 'basic header'],
  ['extended', 'extended heading'],
] as const;

interface Props {
  draft: Draft;
  edit: (change: Partial<Draft>) => void;
  errorOf: (field: string) => string | undefined;
}

export function AtsFields({ draft, edit, errorOf }: Props) {
  const isForced = needsExtendedHeading(draft);
  return (
    <>
      <TextField
        label="Filing time (UTC)"
        placeholder="now, or DDHHMM"
        value={draft.filingTime}
        onChange={(filingTime) => edit({ filingTime })}
        error={errorOf('filing-time')}
      />
      <TextField
        label="Optional data"
        value={draft.optionalData}
        onChange={(optionalData) => edit({ optionalData })}
        error={errorOf('optional-data')}
      />
      <SelectField
        label="ATS format"
        options={isForced ? SERVICES.slice(1) : SERVICES}
        value={isForced || draft.extended ? 'extended' : 'basic'}
        onChange={(service) => edit({ extended: service === 'extended' })}
        hint={isForced ? 'Attachments cannot be sent to the AFTN.' : undefined}
      />
    </>
  );
}
