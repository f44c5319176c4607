// SPDX-License-Identifier: Apache-2.0
import { call } from '../../api.ts';
import type { Resource } from '../../resource.ts';
import { Button, Grid, Loaded, Relative, Time, toast, type Column } from '../../ui/index.ts';

export function Sessions({ resource }: { resource: Resource<Console.Sessions> }) {
  async function end({ id, name }: Console.OpenSession) {
    await call('DELETE /sessions/{id}', { path: { id } });
    toast(`Session ended for ${name}.`);
    resource.reload();
  }
  const columns: Column<Console.OpenSession>[] = [
    { title: 'Account', cell: ({ name, wall }) => (wall ? `${name} (wall display)` : name) },
    { title: 'From', cell: ({ from }) => from },
    { title: 'Method', cell: ({ method }) => method },
    { title: 'Since', cell: (one) => <Time ms={one['since-ms']} /> },
    { title: 'Last activity', cell: (one) => <Relative ms={one['used-ms']} /> },
    {
      title: '',
      width: 110,
      numeric: true,
      cell: (one) =>
        one.own ? (
          <span class="dim">this session</span>
        ) : (
          <Button small kind="quiet" onClick={() => end(one)}>
            End session
          </Button>
        ),
    },
  ];
  return (
    <Loaded resource={resource}>
      {({ sessions }) => (
        <Grid
          label="Sessions"
          columns={columns}
          rows={sessions}
          id={({ id }) => id}
          view={resource.view}
        />
      )}
    </Loaded>
  );
}
