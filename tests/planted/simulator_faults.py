# SPDX-License-Identifier: Apache-2.0
"""The faults that the simulator must find, as name: [(file, what is there, what is put in its place)]."""
FAULTS = {
    'acknowledged before it is durable': [
        ('src/connector/x400/transfer/transfer.c', 'a->pending = mta_in_end(&a->in, secured, a);',
         '{ (void)secured; mta_in_end(&a->in, NULL, NULL);'
         ' stack_receive_secured(a->stack, x400_now(a->x)); }')],
    'a call falls back to the clear': [
        ('src/connector/x400/security/tls_policy.c', 'if (p->tls == CONF_TLS_OFF)',
         'if (p->tls != CONF_TLS_REQUIRED)')],
    'any certificate will do for a caller': [
        ('src/connector/x400/security/tls_policy.c', '    if (is_only_1_3(p->stack) && ',
         '    if (!a->initiator) return true;\n    if (is_only_1_3(p->stack) && ')],
    'certificates are not read again': [
        ('src/connector/common/trust.c', '    trust_renew(ctx);', '    (void)ctx;')],
    'a certificate is taken into use untried': [
        ('src/tls/renewal.c', 'if ((grade < before && ', 'if ((false && ')],
    'a receipt on its way to the disk is overlooked': [
        ('src/mta/receipt/receipt.c', 's->entry == entry)', 's->entry == -entry)')],
    'a receipt is sent unasked': [
        ('src/mta/receipt/receipt.c', 'if (!ipm_notice_prepare(&o->notice))', 'if (!o->notice.specifier)')],
    'reports are not archived': [
        ('src/mta/retain/archive.c', 'if (!mta->settings->archive)',
         'if (!mta->settings->archive || !mts_apdu_envelope(d->apdu))')],
    'a checkpoint is confirmed before it is durable': [
        ('src/mta/accept/checkpoints.c', 'r->secured(r->ctx, r->being_saved,',
         'r->secured(r->ctx, r->checkpoint,')],
    'the chunks before a checkpoint are not synced': [
        ('src/store/sqlite/partials.c', 'e->adopted |= p->chunks > 0;', '')],
    'nothing is synced': [
        ('src/store/sqlite/sqlite.c', 'PRAGMA synchronous = FULL', 'PRAGMA synchronous = OFF')],
    'a partial checkpoint is not flushed': [
        ('src/store/sqlite/wal.c', 'return sync_database(c);\n    return has_begun_anew(e);',
         'return 0 ? sync_database(c) : X4_OK;\n    return has_begun_anew(e);'),
        ('src/store/sqlite/wal.c', '    if (!file || file->pMethods->xShmMap',
         '    if (1)\n        return X4_OK;\n    if (!file || file->pMethods->xShmMap')],
    'duplicates are not known': [
        ('src/mta/dedup/repeated_apdu.c', '    if (!decoded || !make_timeless_digest(',
         '    if (!store_is_shared(w->mta->store))\n        return false;\n'
         '    if (!decoded || !make_timeless_digest('),
        ('src/mta/work/lookups.c', '            store_claim_digest(txn, key, d->until_ms);',
         '            (void)key;')],
    'what is sent again is always a duplicate': [
        ('src/mta/accept/inbound.c', '!mta_resend_accept(w))', 'true)')],
    'an identifier says all of an object': [
        ('src/mta/dedup/claim.c', '        put_envelope(env, checksum, &text);',
         '        (void)put_envelope, (void)checksum;')],
    'a queued item is lost at a restart': [
        ('src/mta/spool/item.c', '    mta_item_add(mta, item, queue,\n',
         '    if (item->id % 7 == 0) return item;\n'
         '    mta_item_add(mta, item, queue,\n')],
    'an octet is wrong far behind': [
        ('src/mta/send/outbound.c', '    *got = head + more;\n',
         '    *got = head + more;\n    if (more && offset > 150000) *(uint8_t *)to ^= 1;\n')],
    'a member gets a copy from each list': [
        ('src/mta/dedup/dedup.c', '    if (w->kind != STORE_MESSAGE)',
         '    if (w->kind != STORE_MESSAGE || strstr(dn, "Recipients"))')],
    'a member is passed over': [
        ('src/mta/decide/expand.c', '!error && is_due(w, &member)',
         '!error && n != 5 && is_due(w, &member)')],
    'the owner of a list is not told': [
        ('src/mta/report/list_report.c', 'if (any_failed && policy.owner_failures)', 'if (0)')],
    'mail is collected too seldom': [
        ('src/connector/x400/calling/mail_collection.c', 'k->waiting_since + k->interval_ms',
         'k->waiting_since + 2 * k->interval_ms')],
    'mail does not wait for the encoding of its peer': [
        ('src/mta/send/encoding_test.c', 'risk != MTA_RISKS_DISCARD && !is_suspected', '!is_suspected')],
    'a copy in doubt gets new terms': [
        ('src/mta/send/peer_check.c', ' && !mta_rules_are_binding(w->replaced)', '')],
    'a long circle of deputies has the wrong code': [
        ('src/mta/decide/redirect.c', 'if (!error && is_circle(w, &r)) {',
         'if (!error && is_circle(w, &r) && mta_work_envelope(w)->trace.count > 2)\n'
         '        error = X4_EINVAL;\n    if (!error && is_circle(w, &r)) {')],
    'a commit ignores the quota': [
        ('src/store/sqlite/sqlite_write.c', 'if (rc || !is_full)', 'if (rc || !is_full || a->row.id)')],
    'anybody may sign a bind': [
        ('src/connector/x400/security/strong_bind.c', 'TLS_SIGNER, &t->proof->verdict))',
         'TLS_SIGNER, &t->proof->verdict) || t->signer)')],
    'a transfer is resumed with octets from the wrong place': [
        ('src/connector/x400/transfer/resume_sending.c', 'a->out_offset = b->mark.offset;',
         'a->out_offset = b->mark.offset - 1;')],
    'urgent goes last': [
        ('src/mta/queue/queue.c', 'for (int rank = 0; rank <= (int)worst; rank++) {\n'
         '        struct mta_item *first;',
         'for (int rank = (int)worst; rank >= 0; rank--) {\n        struct mta_item *first;')],
    'some reports are not made': [
        ('src/mta/report/report.c', 'if (!mts_report_due(', 'if (w->report.count > 3 || !mts_report_due(')],
    'one association too many': [
        ('src/connector/x400/dispatch.c', 'return n > association_limit(c) ? association_limit(c) :',
         'return n > association_limit(c) ? association_limit(c) + c->profile.urgent_associations + 1 :'),
        ('src/connector/x400/dispatch.c',
         'have_urgent < association_limit(c) + p->urgent_associations &&',
         'have_urgent < association_limit(c) + p->urgent_associations + 1 &&')],
    'a failed open is never tried again': [
        ('src/connector/x400/retry/retry.c', 'in->now + take_delay(wait, in, failure->is_permanent);',
         'INT64_MAX / 2 + take_delay(wait, in, failure->is_permanent);')],
    'an object stays that nobody needs': [
        ('src/mta/accept/inbound.c', '!w->error && !mta_work_is_needed(w))',
         '!w->error && !mta_work_is_needed(w) && w->object_id < 0)')],
    'a recipient is left out': [
        ('src/mta/routing/enqueue.c', '    g->recipients[g->count++] = recipient;',
         '    g->recipients[g->count < 3 ? g->count++ : 0] = recipient;')],
    'what breaks the protocol is not reported on': [
        ('src/mta/accept/set_aside.c', 'if (error || !enough)', 'if (error || enough)')],
    'what breaks the protocol is not kept': [
        ('src/mta/accept/set_aside.c', '"the envelope violates the protocol");\n',
         '"the envelope violates the protocol");\n'
         '    store_end_item(w->txn, w->object_id, w->object_id);\n'
         '    if (!list_empty(&w->items)) list_remove(w->items.next);')],
    'an exception counts as a confirmation': [
        ('src/connector/x400/transfer/transfer.c', '    if (f->completed)\n', '    if (f->reason >= 0)\n')],
    'a copy is made anew each time': [
        ('src/mta/send/outbound.c', '.arrival_ms = mta_resend_first_arrival(w),\n        .deferred_ms',
         '.arrival_ms = mta_wall(w->mta),\n        .deferred_ms')],
    'what may have arrived is given up in time': [
        ('src/mta/requeue/batch.c', '? item->expires_ms + MTA_DOUBT_MS', '? item->expires_ms')],
    'a server has too many associations': [
        ('src/connector/x400/state/association.c', 'return x->joined_count >= (unsigned)conf_int(',
         'return x->joined_count > 1 + (unsigned)conf_int(')],
    'too many connections are taken': [
        ('src/connector/common/guard.c',
         'if (call->connections >= g->of[call->callers].limits.connections) {',
         'if (call->connections >= 2 + g->of[call->callers].limits.connections) {')],
    'daylight saving is not known': [
        ('src/connector/common/schedule.c', 'return INT64_MAX;\n    while', 'return INT64_MAX;\n'
         '    if (to > from)\n        return INT64_MAX;\n    while')],
    'no one looks when its hour comes': [
        ('src/connector/x400/calling/attempts.c', 'return wait < HOURS_LOOK_MS ? wait : HOURS_LOOK_MS;',
         'return NO_WAKE_UP;')],
    'what an operator returns has another reason': [
        ('src/mta/requeue/operator.c', '.reason = reason,', '.reason = reason ? MTS_TRANSFER_FAILURE : 1,')],
    'what an operator deletes comes back': [
        ('src/mta/requeue/item_decision.c',
         '    store_end_item(w->txn, w->replaced->id, w->replaced->object_id);\n',
         '    if (w->report.count || !list_empty(&w->items))\n'
         '        store_delete_item(w->txn, w->replaced->id, w->replaced->object_id);\n')],
    'memory is not given back': [
        ('src/mta/send/outbound.c', '    free((*out)->mts_id);\n', '')],
    'time alone takes memory': [
        ('src/mta/housekeeping.c', '    mta->housekeeping_at = 0;\n',
         '    mta->housekeeping_at = 0;\n    mta_retry_deletes(strdup("") ? mta : NULL);\n')],
    'an association is never closed': [
        ('src/connector/x400/timeouts.c', '    {idle_until, x400_assoc_finish},\n',
         '    {ending_until, x400_assoc_finish},\n')],
    'a loop is seen when it has gone round for long': [
        ('src/mts/loop.c', 'return v.own > allowed + sites ?', 'return v.own > allowed + sites + 100 ?')],
    'a loop without the internal trace goes on for too long': [
        ('src/mts/loop.c', 'trace->count > limits->hops)', 'trace->count > 4 * limits->hops)')],
    'what is too long is sent': [
        ('src/mta/send/peer_check.c', 'w->content_len <= peer->size_limit ||',
         'w->content_len <= 1000 * peer->size_limit ||')],
    'a deletion is not noted': [
        ('src/mta/send/item_delete.c', '    store_delete_item(*txn, item->id, item->object_id);\n',
         '    if (item->id % 5) store_delete_item(*txn, item->id, item->object_id);\n')],
    # These show only where letters may fail and reports be lost anyway, so only by a missing cause.
    'a message expires too early': [
        ('src/mta/routing/enqueue.c', 'return mts_expires(env, from, &s->ages);',
         'return from + (mts_expires(env, from, &s->ages) - from) / 2;')],
    'a report expires too early': [
        ('src/mta/routing/enqueue.c', 'from + s->ages.by_priority_ms[MTS_NORMAL];',
         'from + s->ages.by_priority_ms[MTS_NORMAL] / 20;')],
    'the last call is not made': [
        ('src/mta/requeue/reroute.c', 'give_up = attempts > max &&', 'give_up = attempts >= max &&')],
    'a report is given up after failed calls': [
        ('src/mta/requeue/reroute.c', 'attempts > max && item->kind != STORE_REPORT;', 'attempts > max;')],
    'who cannot be reached is called unknown': [
        ('src/mta/requeue/reroute.c', '.diagnostic = MTS_CONGESTION,',
         '.diagnostic = MTS_UNRECOGNISED_OR_NAME,')],
    'what was rerouted is taken for a loop': [
        ('src/mta/decide/trace_loop.c', '    loop = check_loop(w, trace, &internal);\n',
         '    loop = check_loop(w, trace, &internal);\n'
         '    if (BER_ITEM(*trace, struct mts_trace_element, trace->count - 1)->info.routing_action)\n'
         '        loop = MTS_LOOP_EXTERNAL;\n')],
}
# The rules of docs/internals/active.md, and what else only a cluster shows.
OF_CLUSTERS = {
    'rule 1: there is no fence': [
        ('tests/memory_store/shared.c', '    if (!row)\n        return refuse(m, X4_EFENCED);',
         '    if (!row)\n        return X4_OK;')],
    'rule 2: a last octet goes without a lease': [
        ('src/connector/x400/transfer/transfer.c', '&& !mta_has_lease(a->x->mta))', '&& false)')],
    'rule 3: queues are not read again after a death': [
        ('src/mta/active/members.c', '        mta_items_read_again(mta);', '        ;')],
    'rule 4: queues are not read again when notifications were lost': [
        ('src/mta/active/node.c', 'case STORE_NOTIFY_MISSED: mta_items_read_again(mta);',
         'case STORE_NOTIFY_MISSED:')],
    'rule 5: notifications are dropped while a queue is read': [
        ('src/mta/active/node.c', '(mta_is_home(q)) /* rule 5',
         '(mta_is_home(q) && !q->ownership.reading) /*')],
    'rule 6: a queue in use is given away': [
        ('src/mta/active/placement.c', 'if (is_in_use(q) || ', 'if (')],
    'rule 7: an old poll counts': [
        ('src/mta/active/published_state.c', 'if (row->moves < t->moves)', 'if (false)')],
    'rule 8: only notifications tell a node of its queues': [
        ('src/mta/active/node.c', '    mta_published_read(mta, poll);',
         '    if (c->poll_again || c->polls == 1)\n        mta_published_read(mta, poll);\n'
         '    c->poll_again = false;'),
        ('src/mta/active/node.c', '    mta->cluster->poll_again = false;\n',
         '    mta->cluster->poll_again &= poll != NULL;\n')],
    'a commit in doubt is run again': [
        ('src/store/writer.c', 'if (w->out || committed)', 'if (w->out)')],
    'the lease counts from the completion': [
        ('src/store/shared.c', 'lease = from_ms + STORE_LEASE_MS',
         'lease = s->now(s->now_ctx) + STORE_LEASE_MS')],
    'an ordered queue sends while it is read again': [
        ('src/mta/requeue/diversion.c', 'if (!q->ownership.reading ||',
         'if (mta_queue_is_loaded(q) ||')],
    'a node works by its own wrong clock': [
        ('src/mta/core/clock.c', 'if (!mta->cluster || !mta->clock->has_cluster_time)', 'if (mta)')],
    'a slow commit freezes a node': [
        ('src/mta/active/node.c', 'return mta->node.state < MTA_NODE_FROZEN && c->is_shown_alive',
         'return false && c->is_shown_alive')],
    'silence counts while the store is away': [
        ('src/mta/active/members.c', 'if (!is_continuous || may_be_as_slow_as_we(mta, &m, our_heartbeat))',
         'if (false)')],
    'a node knows only its own receptions': [
        ('src/mta/accept/partials.c', 'if (k || store_epoch_of(', 'if (s || store_epoch_of(')],
    'a silent node is taken late': [
        ('src/mta/active/members.c', '? STORE_DEAD_MS :', '? 3 * STORE_DEAD_MS :')],
    'each node has the whole limit of calls': [
        ('src/connector/x400/state/incoming_limit.c', '(int)s->limit', '99')],
}
OF_USERS_IN_CLUSTERS = {
    'users at other nodes are not told of mail': [
        ('src/store/mailbox_watch.c', 'n->kind == STORE_NOTIFY_MAILBOX', 'false')],
    'two nodes deliver to one user at once': [
        ('src/connector/user/delivery/turn.c', 'slice_str(turn->name)}, 1);', 'slice_str(turn->name)}, 9);')],
    'users miss the news that a dying node has not sent': [
        ('src/store/mailbox_watch.c', '    if (may_have_missed)', '    if (false)')],
    'users miss the news that their node has not heard': [
        ('src/store/mailbox_watch.c', 'n->kind == STORE_NOTIFY_MISSED', 'false')],
}
# By the hardship (x400sim --with) that shows them.
OF_HARDSHIPS = {
    'keep-order': {
        'letters of one priority go side by side': [
            ('src/mta/queue/sequence.c', '!q->keeps_order && !item->folder', '!item->folder'),
            ('src/connector/x400/transfer/short_messages_first.c', 'sent->rank <= overtaking_rank',
             'sent->rank < overtaking_rank')],
    },
    'folder': {
        'a failed transfer loses its place': [
            ('src/mta/queue/queue.c', 'if (where == MTA_PLACE_HELD)\n',
             'if (where == MTA_PLACE_HELD || where == MTA_PLACE_WAITING)\n')],
    },
    'lodgers': {
        'a new mailbox shows the mail of its namesake': [
            ('src/management/storage/removed_mailboxes.c', 'store_rename_mailbox(txn, slice_str(dn),',
             'if (0) store_rename_mailbox(txn, slice_str(dn),'),
            ('src/management/storage/removed_mailboxes.c', '    else\n        store_move_deliveries(',
             '    else if (0)\n        store_move_deliveries(')],
        'a report goes to who has the address now': [
            ('src/mta/report/report.c', 'if (holder.object && !holder.list.dn)',
             'if (holder.object && !mailbox)')],
        'a successor gets a returned content': [
            ('src/mta/report/report.c', '!holder.object && w->content_len)', '!holder.object && false)')],
    },
    'damage': {
        'a damaged chunk passes for good': [
            ('src/store/sqlite/checksums.c', 'place.sum) ? rc : X4_EDAMAGED;', 'place.sum) ? rc : X4_OK;')],
        'a damaged content is tried again and again': [
            ('src/mta/send/outbound.c', 'if (o->damaged) {', 'if (false) {')],
    },
    'label': {
        'any label may be dropped': [('src/mts/label.c', 'lost->rank <= limit;', 'limit >= 0;')],
        'refusals cost a message its label': [
            ('src/mta/send/outbound.c', '.extensions = peer->extensions,',
             '.extensions = o->item->refusals > 1 ? P1_EXTENSIONS_CRITICAL : peer->extensions,')],
    },
    'bad-minutes': {
        'refusals bring the tags of PP': [
            ('src/mta/convert/copy_form.c', 'peer->adapt_extensions && is_explicit(traits)',
             'peer->adapt_extensions && (is_explicit(traits) || item->refusals > 1)')],
        'refusals strip a message': [
            ('src/mta/send/outbound.c', '.extensions = peer->extensions,',
             '.extensions = o->item->refusals > 3 ? P1_EXTENSIONS_CRITICAL : peer->extensions,')],
        'refusals return a message': [
            ('src/connector/x400/profile/profile.c', '"max-transfer-retries") : -1;',
             '"max-transfer-retries") : 2;')],
    },
    'choking': {
        'a long message stops the others': [
            ('src/mta/send/suspect_items.c', 'examined++ >= SCAN_MAX', 'examined++ < SCAN_MAX')],
    },
    'circle': {
        'a circle through a neighbour has no end': [
            ('src/mta/loops/circles.c', 'is_return(&c) &&', 'is_return(&c) && false &&')],
        'a circle bounces': [
            ('src/mta/decide/circle.c', 'if (mta_is_distress_traffic(w))', 'if (true)')],
    },
    'list-circle': {
        'a re-encoded content counts as a new one': [
            ('src/mta/loops/fingerprint.c', 'out->content = digest_of(',
             'out->content = true ? out->content : digest_of(')],
        'a bulletin counts as a loop': [
            ('src/mta/loops/circles.c', 'is_return(&c) &&', '(is_return(&c) || true) &&')],
        "a neighbour's list counts as the author": [
            ('src/mta/loops/fingerprint.c', ': MTA_AUTHOR_IS_ANOTHER;', ': MTA_AUTHOR_IS_ORIGINATOR;')],
    },
    'overrun': {
        'who overruns the window is aborted': [
            ('src/osi/rtse/rtpm_table.c', 'RT_L_SYNC_IND, NULL, rt_tell_checkpoint',
             'RT_L_SYNC_IND, rt_window_open, rt_tell_checkpoint')],
    },
    'redirection': {
        'a redirection without the mark is a loop': [
            ('src/mts/loop.c', 'return recent && unmarked >= r->visits;', 'return false;')],
    },
    'reports': {
        "a member's failure is shown as its list's": [
            ('src/mts/recipient_outcome.c', 'evidence->is_list ? MTS_RESULT_EXPANDED',
             'false ? MTS_RESULT_EXPANDED')],
        'a list with a failed member is shown as delivered': [
            ('src/mts/message_summary.c', 'if (r->has_failed_member)', 'if (false)')],
        'the report on an alias is shown for nobody': [
            ('src/mts/recipient_outcome.c', 'find_by_elimination(s, numbered,',
             'find_by_elimination(s, MTS_NO_RECIPIENT,')],
        'an alias is shown as returned after its delivery': [
            ('src/mts/recipient_outcome.c', 'return indirect >= MTS_RESULT_EXPANDED;', 'return false;')],
        'a deletion is shown in place of a reported delivery': [
            ('src/mts/recipient_outcome.c', 'if (report->result <= named->result)',
             'if (report->result <= named->result || named->result == MTS_RESULT_STOPPED)')],
        'the last report is shown': [
            ('src/mts/recipient_outcome.c', 'if (report->result <= named->result)',
             'if (report->result == named->result)')],
        "a report is shown for its number's owner": [
            ('src/mts/recipient_outcome.c', '.evidence == MTS_DIRECT_EVIDENCE;',
             '.evidence != MTS_NO_EVIDENCE;')],
        'a handover is shown as final': [
            ('src/management/tracking/reported_outcomes.c', 'report.result = MTS_RESULT_HANDED_OVER;',
             'report.result = MTS_RESULT_DELIVERED;')],
        'the bounce after a handover is a duplicate': [
            ('src/mta/dedup/dedup.c', '(is_own_failure && was_reported_as(',
             '((is_own_failure || true) && was_reported_as(')],
        'no report is shown on a letter that came back': [
            ('src/mta/report/report.c', '*w->root->source !=', '*w->source !=')],
        "a member's failure is shown as safe to resend": [
            ('src/mts/recipient_outcome.c', 'MTS_RESULT_FAILED && !r->is_indirect', 'MTS_RESULT_FAILED')],
        'a bounce in doubt is shown as safe to resend': [
            ('src/mta/decide/failure.c', 'failure.reason = MTS_TRANSFER_FAILURE;', ''),
            ('src/mts/recipient_outcome.c', 'r->was_in_doubt ||', '(r->was_in_doubt && false) ||')],
    },
    'team': {
        'a team cannot stand in for its member': [
            ('src/mta/decide/list_deputy.c', 'return taker != NO_TAKER;', 'return false;')],
    },
    'users': {
        "a user's repeated submission is a new message": [
            ('src/mta/accept/idempotency.c', '!= k->token && !k->is_spent', '== k->token && !k->is_spent')],
        "a user's numbers go on from his last entry": [
            ('src/store/sqlite/numbered.c', 'out->counter.last_number = query_get_int(&q, q.column);',
             'if (!query_get_int(&q, q.column + 1)) out->counter.last_number = 0;')],
        'what a user has taken stays in the mailbox': [
            ('src/connector/user/delivery/offer.c', 'store_delete_delivery(txn, o->entry.id,',
             'store_delete_delivery(txn, 0,')],
        "a user's mail is deleted without his result": [
            ('src/connector/user/delivery/delivery.c', '    store_unwatch_mailbox(&p->watch);',
             '    store_unwatch_mailbox(&p->watch);\n    if (p->offer && p->offer->step == OFFER_INVOKED)'
             ' { p->taken = p->offer; p->offer = NULL; p->taken->step = OFFER_TAKEN; }')],
        'users see undisclosed recipients': [
            ('src/p3/delivery.c', '!p1_hides_others(transfer)', 'true')],
        "a user gets the first recipient's envelope": [
            ('src/p3/delivery.c', 'fields->this_recipient = r->name;',
             'fields->this_recipient = (r - recipient)->name;')],
        **OF_USERS_IN_CLUSTERS,
    },
}
OF_CLUSTERS.update(OF_USERS_IN_CLUSTERS)
FAULTS.update(OF_CLUSTERS)
for faults in OF_HARDSHIPS.values():
    FAULTS.update(faults)
