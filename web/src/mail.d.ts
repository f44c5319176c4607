// SPDX-License-Identifier: Apache-2.0
// What x400-admin decodes and composes. The parameter `of` is the path of the octets in x400d's API.
declare namespace Console {
  interface TreeNode {
    depth: number;
    offset: number;
    length: number;
    /** Octets of tags and lengths before the value. */
    header: number;
    /** Empty if no table names it. */
    name: string;
    type: string;
    value?: string;
    problem?: string;
  }

  interface Tree {
    /** Parents come before their children. */
    nodes: TreeNode[];
    length: number;
    /** Less than length if only the beginning was decoded. */
    decoded: number;
  }

  /** The first line of a message in the binary format. The attachments' bytes follow it. */
  interface Form extends Omit<Api.OutgoingMessage, 'attachments'> {
    attachments?: { name: string; length: number }[];
  }

  interface Routes {
    /** With syntax=ipm or syntax=apdu where that is known. */
    'GET /decode/tree': { answer: Tree };
    'GET /decode/reading': { answer: Api.DecodedMessage };
    /** of=/v1/mailboxes{dn}/heads, with ids. */
    'GET /decode/subjects': { answer: Record<Api.Id, string | null> };
    /** The same query. True for a receipt, false for a non-receipt, and otherwise null. */
    'GET /decode/receipts': { answer: Record<Api.Id, boolean | null> };
  }
}
