# SPDX-License-Identifier: Apache-2.0
"""The faults that unit tests must find, by the name of the test in meson, and then as
name: [(file, what is there, what is put in its place)]."""
BY_TEST = {
    'ipm-recipients': {
        'the precedence of a blind copy is overlooked': [
            ('src/ipm/open/ats.c', 'field <= TAG_BLIND;', 'field < TAG_BLIND;')],
        'a request to return the message is overlooked': [
            ('src/ipm/write/notification.c', '<= IPM_REQUEST_IPM_RETURN;', '< IPM_REQUEST_IPM_RETURN;')],
    },
    'fair': {
        'new mail passes an ordered backlog': [
            ('src/mta/send/suspect_items.c', '(item->is_behind && must_be_sendable) || ', '')],
        'a probation makes a distress message a suspect': [
            ('src/mta/send/outbound.c', 'f->broke && !f->blameless', 'f->broke')],
    },
    'retry': {
        'an attempt during the wait postpones the regular one': [
            ('src/connector/x400/retry/retry.c', 'if (!wait->continues || ', 'if (true || ')],
        'a peer that has rejected us gets extra attempts': [
            ('src/connector/x400/retry/retry.c', ' || r->outage.was_rejected)', ')')],
    },
    'ipm-convert': {
        'a conversion by a guess counts as lossless': [
            ('src/ipm/convert/text.c', ' || c->text->recoder.from.report.basis == TEXT_GUESSED;', ';')],
        'a long text is encoded as though each block were its last': [
            ('src/ipm/convert/text.c', 'buf_view(&utf8), more, out);', 'buf_view(&utf8), false, out);')],
    },
    'mime-plain-text': {
        'flowed text is joined across a change of quoting': [
            ('src/internet/mime/flowed.c', 'marks.len == f->quotes', 'marks.len <= f->quotes')],
    },
    'mime-guard': {
        'the messages of a digest do not count as nested': [
            ('src/internet/mime/guard.c', ': g->depth && g->levels[g->depth - 1].digest;', ': false;')],
    },
    'mime-write': {
        'a line of 999 octets goes unencoded': [
            ('src/internet/mime/write_text.c', 'lines->column > MIME_LINE_MAX',
             'lines->column > MIME_LINE_MAX + 1')],
    },
    'mime-read': {
        'a tab spoils a soft line break': [
            ('src/internet/mime/read/transfer.c', r'scan_span(rest, " \t\r")', r'scan_span(rest, " \r")')],
    },
    'mixer-identifiers': {
        'the day of the week is that of UTC': [
            ('src/internet/mixer/date.c', '(local_ms(t) % WEEK_MS', '(t.ms % WEEK_MS')],
    },
    'mixer-out_header': {
        'an extension that is critical only for transfer is dropped': [
            ('src/internet/mixer/to_internet/envelope.c', 'MTS_FOR_TRANSFER', 'MTS_FOR_DELIVERY')],
    },
    'mixer-to_x400': {
        'a bounce asks for a report': [
            ('src/internet/mixer/to_x400/envelope.c', '!*smtp->reverse_path ||', '!smtp->reverse_path ||')],
        'the first list vouches for a mail instead of the last': [
            ('src/internet/mixer/to_x400/envelope.c', '&items[HISTORY_MAX - 1].name', '&items[first].name')],
    },
    'aftn-message': {
        'ZCZC in a text cuts an IA-5 message': [
            ('src/aviation/aftn/framer.c', '(f->state != AFTN_IN_IA5 || f->format == AFTN_ITA2)', 'true')],
        'a filing time may have 60 minutes': [
            ('src/aviation/aftn/words.c', 'time % 100 < 60', 'time % 100 <= 60')],
        'the alarm does not count towards the length': [
            ('src/aviation/aftn/write.c', '(aftn_is_distress(m) ? strlen(ALARM) : 0)', '0')],
    },
    'aftn-procedure': {
        'the number before 0001 is 0000': [
            ('src/aviation/aftn/numbers.c', '(number + 9997) % 9999 + 1', '(number + 9999) % 10000')],
    },
    'conf-schema': {
        'an object is below one whose name begins its own': [
            ('src/conf/schema/dn.c', "return !*above && *dn == '/';", 'return !*above && *dn;')],
    },
    'conf-week': {
        'hours that end when they begin are empty': [
            ('src/conf/schema/week.c', 'end > start ? end', 'end >= start ? end')],
    },
    'conf-sheet': {
        'a formula behind a semicolon is exported unguarded': [
            ('src/conf/sheet/cells.c', "at == 0 || text.p[at - 1] == ';'", 'at == 0')],
    },
    'conf-directory': {
        'a difference shows the old password': [
            ('src/conf/directory/diff.c', '!value || (a->flags & CONF_SECRET)', '!value')],
    },
    'admin-etags': {
        'any ETag matches an object that is gone': [
            ('src/api/server/handlers/etag.c', 'while (revision && *list)', 'while (*list)')],
    },
    'cluster-mail': {
        'contents=no grants the right to read contents': [
            ('src/api/server/access/peer.c', 'contents = strcmp(value, "yes") == 0;', 'contents = true;')],
        'the order of its members makes a repeated submission differ': [
            ('src/api/server/core/idempotency.c', 'JSON_SORT_KEYS', '0')],
    },
    'cluster-api': {
        'a page of the queue ends where the last node ends its own': [
            ('src/api/forwarding/merge.c', 'compare_cursors(next, end) < 0',
             'compare_cursors(next, end) > 0')],
    },
}
