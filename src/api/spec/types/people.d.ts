// SPDX-License-Identifier: Apache-2.0
// People: the mailboxes, lists and contacts of the directory.
declare namespace Api {
  /** Whether out-of-office forwarding is active (now), scheduled (later) or off (no). */
  type Away = 'now' | 'later' | 'no';

  interface Membership {
    list: Dn;
    /**
     * The member of the list through which the person receives its mail. Absent for direct
     * membership.
     */
    through?: Dn;
  }

  interface Deputy {
    /** The name of an object, or an O/R address. */
    name: string;
    dn?: Dn;
    when: ('away' | 'full' | 'disabled')[];
    /**
     * away-from, away-until and deliver-to-both contain the mailbox attributes of the same names.
     */
    'away-from'?: string;
    'away-until'?: string;
    'deliver-to-both': boolean;
    /** The name or O/R address of the recipient who gets the mail before and after the absence. */
    otherwise?: string;
  }

  interface Naming {
    object: Dn;
    class: string;
    attribute: string;
  }

  /**
   * A mailbox, list or contact. Arrays that have a count are limited to 20 items in a listing, and
   * to 1,000 when a single recipient is requested.
   */
  interface Person {
    dn: Dn;
    name: string;
    kind: 'mailbox' | 'list' | 'contact';
    'display-name'?: string;
    /** The O/R address to which the recipient's mail is sent. */
    address: string;
    /**
     * Additional addresses. For a contact, these are local addresses whose mail is redirected to
     * `address`.
     */
    'other-addresses': string[];
    'internet-address'?: string;
    /** The short address with which Internet mail leaves, if it does not use `internet-address`. */
    'sends-as'?: string;
    away: Away;
    /** The lists that include this recipient, directly or indirectly, closest first. */
    'member-of': { items: Membership[]; count: Integer };
    'deputy-of': { items: { mailbox: Dn; away: Away }[]; count: Integer };
    /** Present for mailboxes and for disabled lists. */
    enabled?: boolean;
    /** The forwarding recipient of a current or planned absence, or else the attribute deputy. */
    deputy?: Deputy;
    /** Absent if user agents have no access. */
    access?: Access;
    'has-password'?: boolean;
    /** NAME:KEY, if x400ctl sync imports this recipient from an external directory. */
    source?: string;
    /** For a list: the number of members. */
    members?: Integer;
    /** For a contact: the configured target. */
    target?: string;
    /**
     * References to this recipient, other than as a list member or forwarding recipient. Present
     * only when a single recipient is requested.
     */
    'named-in'?: { items: Naming[]; count: Integer };
    /**
     * The tokens of applications, to which `access` does not apply. Present only when a single
     * mailbox is requested, and it has tokens.
     */
    tokens?: Token[];
    /** The number of entries. Present only when a single mailbox is requested. */
    entries?: Integer;
    unread?: Integer;
  }

  interface PeoplePage {
    hints?: Hints;
    items: Person[];
    next: string | null;
    /** The total number of items on all pages. */
    total: Integer;
  }

  interface Leaving {
    /**
     * The mailbox to move the entries to. Requires all permissions. If absent, the entries are
     * orphaned.
     */
    'give-mail-to'?: Dn;
    /**
     * A name, O/R address or Internet address. A contact is created to forward future mail there.
     */
    'forward-to'?: string;
  }

  /** How user agents may use a mailbox. */
  type Access = 'none' | 'submit' | 'p3' | 'p7' | 'both';

  interface MailboxPassword {
    password: string;
    /** If absent, access is unchanged, except that setting the first password sets it to `both`. */
    access?: Access;
  }

  /** One association with a user agent. */
  interface BoundUser {
    association: Integer;
    /** With a shared store: the node that handles the association. */
    node?: string;
    mailbox: Dn;
    protocol: 'p3' | 'p7';
    peer: string;
    local: string;
    /** The TLS version. Absent if the connection is unencrypted. */
    tls?: string;
    'bound-ms': Instant;
    'idle-s': Integer;
    /** The number of operations that the user agent has invoked. */
    operations: Integer;
    /**
     * This counter and those that follow count messages, probes and reports. delivered applies to
     * P3; fetched and deleted apply to P7.
     */
    submitted: Integer;
    delivered: Integer;
    fetched: Integer;
    deleted: Integer;
  }

  interface Erasure {
    mailbox: Dn;
    'removed-ms': Instant;
    /** An existing mailbox has the same name. Its data is not erased. */
    'has-namesake': boolean;
    /** The revision that removed the mailbox. */
    revision: Integer;
    /** The number of mailbox entries deleted. */
    entries: Integer;
    /** The number of archive entries deleted. */
    archived: Integer;
    /** The number of tracking records redacted. */
    tracked: Integer;
    /** Descriptions of the places that may still contain the person's data. */
    stays: string[];
  }

  /**
   * The addresses of the items that a bulk action has selected, each with the number of its items.
   * @example {"list": "queue", "from": {"/S=Ann/PRMD=ACME/ADMD= /C=GB/": 2}}
   */
  interface SelectedAddresses {
    /** The list that the items are from. journal and cases are those of an AFTN gateway. */
    list: 'queue' | 'entries' | 'archive' | 'journal' | 'cases';
    /** The sender of reports is "". */
    from?: Record<string, Integer>;
    to?: Record<string, Integer>;
    /** Some addresses were omitted, or their counts are too low. */
    approximate?: boolean;
    /** The number of selected items whose addresses are unknown. */
    unexamined?: Integer;
  }

  interface AffectedParties {
    commonest: { name: string; address: string; count: Integer }[];
    /** The number of further addresses. */
    others: Integer;
  }

  interface Affected {
    from: AffectedParties;
    to: AffectedParties;
    /** Sentences that say what the counts omit. */
    notes: string[];
  }

  interface Routes {
    'POST /v1/affected': { body: SelectedAddresses; answer: Affected };
    'POST /v1/people/erase': { body: { name: string }; answer: Erasure };
    'GET /v1/users': { answer: BoundUser[] };
    'POST /v1/people{dn}/password': {
      headers: Preconditions;
      body: MailboxPassword;
      answer: ChangeResult;
    };
    'GET /v1/people': { answer: PeoplePage };
    'GET /v1/people/fields': { answer: FilterField[] };
    'GET /v1/people{dn}': { answer: Person };
    'POST /v1/people{dn}/leave': { headers: Preconditions; body: Leaving; answer: ChangeResult };
  }
}
