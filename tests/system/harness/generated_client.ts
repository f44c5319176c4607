// SPDX-License-Identifier: Apache-2.0
// Calls the functions of a generated client for generated_client.py, which copies this file next to
// the generated module. Each call and each result is one line of JSON.
import { createInterface } from 'node:readline';
import * as client from './client.ts';

interface Call {
  operation: string;
  parameters: unknown[];
  baseUrl: string;
  headers: Record<string, string>;
  timeoutMs: number;
}
type Operation = (...parameters: unknown[]) => Promise<{ status: number; data: unknown }>;

async function perform({ operation, parameters, baseUrl, headers, timeoutMs }: Call) {
  const generated = client[operation as keyof typeof client] as Operation;
  const options = { baseUrl, headers, signal: AbortSignal.timeout(timeoutMs) };
  // A wrong operation name throws here and ends the program. Only network errors are caught.
  const response = generated(...parameters, options);
  try {
    const { status, data } = await response;
    if (!(data instanceof Blob)) return { status, data };
    return { status, bytes: Buffer.from(await data.arrayBuffer()).toString('base64') };
  } catch (error) {
    return { failure: String((error as Error).cause ?? error) };
  }
}

for await (const line of createInterface({ input: process.stdin })) {
  console.log(JSON.stringify(await perform(JSON.parse(line))));
}
