// SPDX-License-Identifier: Apache-2.0
// The types of the API that say where mail to an address would go: routing, distribution lists and
// gateways. common.d.ts says how these files are used.
declare namespace Api {
  interface RouteCandidate {
    connector: Dn;
    space: string;
    cost: Integer;
    /** True if the address matches the address space. */
    matched: boolean;
    /** True if the address matches the address space and the connector can accept the message. */
    usable: boolean;
    /**
     * The first attribute that does not match or, if all match, the last attribute of the address
     * space.
     */
    attribute?: string;
    why: string;
    /** Why this route was not chosen although it is usable. */
    'passed-over'?: string;
    /** True if this route can take over when the chosen connector fails. */
    backup?: boolean;
    /**
     * If `space` is an AFTN address prefix: the connector or table edition that defines the route.
     */
    'routed-by'?: Dn;
  }

  /** A mail rule. The members other than `rule` are its attributes. */
  interface Rule {
    rule: Dn;
    position: Integer;
    enabled: boolean;
    condition: string;
    action: 'reject' | 'hold' | 'redirect' | 'copy';
    target?: string;
    'include-distress': boolean;
  }

  interface ListedRule extends Rule {
    /** The messages and probes to which the rule has applied since each running node started. */
    matches: Integer;
  }

  /** Where a message would end up, after all rules, lists and forwarding. */
  interface Forecast {
    /** Up to 20 final recipients for each outcome. `to` is a mailbox, list or connector. */
    recipients: {
      address: string;
      outcome: 'reached' | 'bounced' | 'copied' | 'copy-lost';
      to?: Dn;
      why?: string;
      /** True if this outcome occurs only after held mail is released. */
      held: boolean;
    }[];
    totals: { reached: Integer; bounced: Integer; copied: Integer; 'copy-lost': Integer };
    /** The first rule that holds the mail for any recipient. The totals assume its release. */
    'held-by'?: Dn;
    /** False if some list members were not tested, or the result depends on unspecified facts. */
    certain: boolean;
    /** True if the route of the address itself says everything about the outcome. */
    direct: boolean;
    /** Completes a sentence that begins with "The message". */
    text: string;
  }

  interface RouteAnswer {
    address: string;
    'normal-form': string;
    /** Only with `at`: the edition of the AFTN tables that was used; null before the first. */
    edition?: Dn | null;
    /**
     * Up to 64 routes: the matching routes, best first, followed by the closest non-matching
     * routes.
     */
    candidates: RouteCandidate[];
    /** The chosen connector, mailbox or list. */
    chosen: Dn | null;
    list?: Dn;
    mailbox?: Dn;
    /**
     * What would happen to a message that arrived now. It `waits` if a rule holds it, or if the
     * chosen connector or its gateway is not sending. `redirected` means that only the default
     * recipient would get it.
     */
    prospect: { outcome: 'passes' | 'waits' | 'redirected' | 'bounces'; why?: string };
    /** Only if a connector is chosen: false if it is paused, closed or failing. */
    sending?: boolean;
    /**
     * True if the connector `source` may not use the originator: it is a local address, or it is
     * not among the connector's `originators`. The message would then not be routed.
     */
    'originator-refused'?: boolean;
    /** True if the mail comes from the Internet, and x400gw would refuse it before routing. */
    'refused-by-gateway'?: boolean;
    /** A sentence about a limit of this answer for mail that passes the Internet gateway. */
    caveat?: string;
    /** What happens to the mail if the chosen connector fails, as a sentence. */
    outage?: string;
    /**
     * The mail rules that would apply, in order. If one holds the mail, the other fields describe
     * what happens after the release. A rule that redirects is also listed in `redirections`.
     */
    rules?: Rule[];
    /**
     * The rules that also depend on something that the request does not specify, such as the
     * priority. They are not followed. If one redirects, `unknown` and `obstacle` are omitted.
     */
    'possible-rules'?: Rule[];
    /** Why no route was chosen. */
    'no-route'?: string;
    /**
     * True if routing failed because of the address, rather than the sender, message size or
     * mailbox state.
     */
    unknown?: boolean;
    /**
     * Why routing failed, if the address is not the cause. `restricted` means that the sender or
     * message size is not allowed. Absent for other causes, which only `no-route` describes.
     */
    obstacle?: 'restricted' | 'disabled' | 'full' | 'circle' | 'empty-list' | 'relay-denied';
    /** Only with the parameter `forecast`. */
    forecast?: Forecast;
    /* The redirections to forwarding recipients, in order. If present, the other fields describe
     * the final address. */
    redirections?: { mailbox: Dn; why: string; to: string }[];
    /**
     * The forwarding recipient who receives a copy because deliver-to-both is set on the mailbox.
     */
    'copy-to'?: string;
    /* The recipient who receives the otherwise undeliverable message, if the originator allows an
     * alternate recipient. */
    'default-recipient'?: string;
  }

  interface DistributionList {
    list: Dn;
    /** The list's primary address. */
    address: string;
    owner?: string;
    /** The number of members, not counting the members of nested lists. */
    members: Integer;
  }

  /** A mailbox that keeps its mail and forwards a copy has a second item, for the copy. */
  interface Reached {
    address: string;
    /** The list that contains this address. Absent for the requested address itself. */
    list?: Dn;
    /** Addresses with the outcome `repeated` or `loop` do not receive another copy. */
    outcome: 'mailbox' | 'connector' | 'list' | 'repeated' | 'loop' | 'fails';
    /** The mailbox, connector or list. */
    to?: Dn;
    why?: string;
  }

  interface Expansion {
    items: Reached[];
    /** The number of addresses with each outcome, including addresses omitted from `items`. */
    totals: {
      mailbox: Integer;
      connector: Integer;
      list: Integer;
      repeated: Integer;
      loop: Integer;
      fails: Integer;
    };
  }

  /** The result of mapping an address through a gateway in one direction. */
  interface MappedAddress {
    /**
     * The mapped address. Absent if the address is rejected, or is a short address that only the
     * gateway can resolve.
     */
    address?: string;
    /** If the address is rejected: the RFC 3463 status code, such as "5.7.1". */
    refused?: string;
    rule:
      | 'none'
      | 'alias'
      | 'short-address'
      | 'imcea'
      | 'local-part'
      | 'mapping'
      | 'preferred-gateway'
      | 'dda'
      | 'postmaster'
      | 'null-sender';
    why: string;
    /** Name of the alias or mapping. */
    object?: string;
  }

  interface MappedRole {
    role: 'recipient' | 'originator' | 'heading';
    there: MappedAddress;
    /** The result of mapping the address back in the opposite direction. */
    back?: MappedAddress;
  }

  interface GatewayMap {
    gateway: Dn;
    direction: 'to-x400' | 'to-internet';
    roles: MappedRole[];
  }

  interface MeantAddress {
    address: string;
    /** The matching recipient, if the input is a recipient's name. */
    recipient?: Dn;
    /** The local recipient that owns the address, if the input is not a name. */
    holder?: Dn;
    /** The gateway that mapped the input, if it is an Internet address. */
    gateway?: Dn;
  }

  interface Routes {
    'GET /v1/address': { answer: MeantAddress };
    'GET /v1/gateway/map': { answer: GatewayMap };
    'GET /v1/lists': { answer: DistributionList[] };
    'GET /v1/expansion': { answer: Expansion };
    'GET /v1/route': { answer: RouteAnswer };
    'GET /v1/rules': { answer: ListedRule[] };
  }
}
