/* SPDX-License-Identifier: Apache-2.0 */
#include "excuse.h"

#include "world.h"

#include <inttypes.h>

static const struct {
    const char *name;
    const char *earned_by;
} excuses[SIM_EXCUSES] = {
    [SIM_X_EXPIRED] = {"expired", "its time had run out by the clock of the MTA that gave it up"},
    [SIM_X_RETRIES_USED_UP] = {"retries-used-up",
                               "more of its transfers had failed than the connector allows"},
    [SIM_X_UNREACHABLE] = {"unreachable", "more calls had failed since it came, by the clock of "
                                          "that MTA, than the connector allows"},
    [SIM_X_TOO_LONG] = {"too-long",
                        "it was above a size limit in force at the MTA that gave it up"},
    [SIM_X_NO_1984_FORM] = {"no-1984-form",
                            "it has a latest delivery time, and that MTA spoke 1984 P1 to a peer"},
    [SIM_X_DETOUR] = {"detour", "it took an alternate route and came to the same MTA again"},
    [SIM_X_COPY_LIKE_A_LOOP] = {"copy-like-a-loop",
                                "a second copy came to an MTA whose next hop gets no trace"},
    [SIM_X_NO_MAILBOX_YET] = {"no-mailbox-yet", "it was given up before the mailbox was made, or "
                                                "by a member that had yet to hear of that"},
    [SIM_X_RETURNED] = {"returned", "an operator returned an item for this recipient"},
    [SIM_X_HISTORY_LOST] = {"history-lost",
                            "it or its report went by 1984 P1, which drops lists and redirections"},
    [SIM_X_DELETED] = {"deleted", "an operator deleted an item for this recipient or his list"},
    [SIM_X_REPORT_DELETED] = {"report-deleted",
                              "an operator deleted or returned the report on this recipient"},
    [SIM_X_REPORT_EXPIRED] = {"report-expired",
                              "the report on him was dropped when its time had run out"},
    [SIM_X_REPORT_REFUSED] = {"report-refused",
                              "the report on him was dropped when its retries were used up"},
    [SIM_X_REPORT_DETOUR] = {"report-detour",
                             "the report on him went round where 1984 P1 had hidden its trace"},
    [SIM_X_GIVEN_UP_IN_DOUBT] = {"given-up-in-doubt",
                                 "it was sent, not confirmed, and its retries were used up"},
    [SIM_X_EXPIRED_IN_DOUBT] =
        {"expired-in-doubt",
         "it was sent, not confirmed, and its extra hour had no association to send it over"},
    [SIM_X_KEPT_AND_REFUSED] = {"kept-and-refused",
                                "a robot kept it without a word, and refused the next two copies"},
    [SIM_X_CANNOT_ASK] = {"cannot-ask", "it could not be offered again in 1984 P1 (event 20112)"},
    [SIM_X_ORDERED_IN_DOUBT] = {"ordered-in-doubt",
                                "the item that an operator ended had been sent before"},
    [SIM_X_SECOND_COPY] = {"second-copy",
                           "a copy in doubt went again by another route or in another mode"},
    [SIM_X_SENT_AGAIN] = {"sent-again", "an MTA took this recipient up again (event 20110)"},
    [SIM_X_FAILED_TWICE] = {"failed-twice",
                            "two copies were given up, and the reader's MTA cannot match reports"},
    [SIM_X_OTHER_OCTETS] = {"other-octets",
                            "a robot got a second copy that had come another way to its MTA"},
    [SIM_X_DENIED_TWICE] = {"denied-twice",
                            "a robot denied it twice, and got it again with other extensions"},
    [SIM_X_TERMS_CHANGED] = {"terms-changed",
                             "the body parts of its connector changed while the text waited"},
    [SIM_X_UNQUARANTINED] = {"unquarantined", "an operator took this APDU out of quarantine"},
    [SIM_X_SERVER_FULL] = {"server-full", "a server was at its limit while the mail waited"},
    [SIM_X_DISK_FAILED] = {"disk-failed",
                           "the disk of that node failed at that moment, or during that transfer"},
};

bool sim_excuse(struct sim_world *w, enum sim_excuse excuse, unsigned serial)
{
    w->result->excused[excuse]++;
    sim_say(w, NULL, "excused %s, letter %u: %s", excuses[excuse].name, serial,
            excuses[excuse].earned_by);
    return true;
}

void sim_excuses_print(const uint64_t used[SIM_EXCUSES], uint64_t recipients, FILE *out)
{
    fprintf(out, "excuses that were needed, for %" PRIu64 " recipients judged:\n", recipients);
    for (int i = 0; i < SIM_EXCUSES; i++)
        fprintf(out, "%7" PRIu64 " %-17s %s\n", used[i], excuses[i].name, excuses[i].earned_by);
}
