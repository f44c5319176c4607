// SPDX-License-Identifier: Apache-2.0
// The types of the API for the impact of a configuration change: its warnings and its routing diff.
// common.d.ts says how these files are used.
declare namespace Api {
  interface ChangedRoute {
    /** The connector for which the messages are currently queued. */
    from: Dn;
    /** The new connector or mailbox, or null if there would be no route. */
    to: Dn | null;
    count: Integer;
    /** The IDs of all affected messages, for use in a reroute command. */
    ids: Id[];
    /** Up to five of the messages, each with its first affected recipient. */
    sample: { id: Id; 'mts-id': string; recipient: string | null }[];
  }

  /** Queued messages that would be routed differently after a change. */
  interface ChangedRoutes {
    count: Integer;
    /**
     * The number of messages that were not examined. At most 20,000 queued messages are examined.
     */
    'not-examined': Integer;
    /** The changed routes (at most 100). */
    routes: ChangedRoute[];
  }

  /**
   * A warning about something that a change will break. docs/reference/impact.md lists the kinds.
   */
  interface Harm {
    kind: string;
    /** The object that causes the warning, or the first such object if there are several. */
    object: Dn;
    /** All changed objects that are known to cause the warning, up to 1,000. */
    causes: Dn[];
    /**
     * The number of warnings that this entry represents. After the first three warnings of a kind,
     * the rest are combined into one entry.
     */
    count: Integer;
    text: string;
  }

  /** Mail whose destination is different after a change. */
  interface RoutingChange {
    /** `unit` covers the addresses in a unit that do not belong to a local recipient. */
    scope: 'address' | 'unit' | 'space' | 'letters';
    /** An O/R address, an address space, or an AFTN address prefix. */
    addresses: string;
    /** The O/R address or AFTN address that was routed. */
    example: string;
    /** The O/R address of the sender that was tested. Present if only some senders are affected. */
    sender?: string;
    /** The message size that was tested, in bytes. Present if only large messages are affected. */
    size?: Integer;
    /**
     * The previous destination: a mailbox, list or contact, or up to ten load-sharing connectors.
     * Empty if the mail bounces.
     */
    before: Dn[];
    after: Dn[];
    /** The changed object from which the example was derived. */
    object: Dn;
    /** The kind of warning that this change causes, if any. */
    warning?: string;
    text: string;
  }

  /**
   * Mail whose backup route is different after a change. `before` and `after` are the connectors
   * that get the mail while its main connector is down. An empty list means that there is no backup
   * route, so that the mail stays queued.
   */
  interface BackupChange extends RoutingChange {
    /** The main connector after the change. */
    main: Dn;
  }

  /** A sample message to which a rule applies. */
  interface RuleExample {
    from: string;
    to: string;
    /** The inbound connector. Absent for a message that is submitted here. */
    source?: Dn;
    size: Integer;
    priority: string;
    'content-type': string;
    label: string;
    forecast: Forecast;
    text: string;
  }

  /** The meaning and effect of a mail rule, in words. */
  interface RulePreview {
    rule: Dn;
    /** What each term of the condition means. */
    terms: string[];
    effect: string;
    /** The affected senders and recipients, with counts. Absent if there are no examples. */
    senders?: string;
    recipients?: string;
    examples: RuleExample[];
    /** What was only sampled, and which earlier rule takes matching mail. */
    remarks: string[];
  }

  interface RoutingDiff {
    /** Up to 100 routing changes. Changes with a warning are listed first. */
    changes: RoutingChange[];
    /** The number of changes omitted from the list. */
    'not-listed': Integer;
    /** Up to 100 added, removed or changed backup routes. Absent if there are none. */
    backups?: BackupChange[];
    /** The number of changes omitted from `backups`. */
    'backups-not-listed'?: Integer;
    /** False if the change is too large for all address space overlaps to be examined. */
    complete: boolean;
  }
}
