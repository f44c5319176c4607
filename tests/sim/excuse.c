/* SPDX-License-Identifier: Apache-2.0 */
#include "excuse.h"

#include "world.h"

#include <inttypes.h>

static const struct {
    const char *name;
    const char *earned_by;
} excuses[SIM_EXCUSES] = {
    [SIM_X_EXPIRED] = {"expired",
                       "the letter's time had run out, by the clock of the MTA that gave it up; "
                       "an error of a year counts only for a latest delivery time"},
    [SIM_X_RETRIES_USED_UP] = {"retries-used-up",
                               "more transfers of the letter had failed than the connector allows"},
    [SIM_X_UNREACHABLE] =
        {"unreachable",
         "more calls had failed since the letter arrived, by that MTA's clock, than the "
         "connector allows"},
    [SIM_X_TOO_LONG] = {"too-long",
                        "the letter was above a size limit in force at the MTA that gave it up"},
    [SIM_X_NO_1984_FORM] =
        {"no-1984-form",
         "the letter has a latest delivery time or a label, and the MTA that gave it up spoke "
         "1984 P1 to a peer"},
    [SIM_X_DETOUR] = {"detour",
                      "the letter took an alternate route and came to the same MTA again"},
    [SIM_X_COPY_LIKE_A_LOOP] =
        {"copy-like-a-loop",
         "a second copy came to an MTA whose next hop gets no trace, and looked like a loop"},
    [SIM_X_NO_MAILBOX_YET] =
        {"no-mailbox-yet",
         "the letter was given up before the mailbox was made, or by a node of a cluster that "
         "did not know of it yet"},
    [SIM_X_RETURNED] = {"returned", "an operator returned an item for this recipient"},
    [SIM_X_HISTORY_LOST] =
        {"history-lost",
         "the letter or its report went by 1984 P1, which drops extensions such as the histories "
         "of lists and redirections"},
    [SIM_X_DELETED] =
        {"deleted",
         "an operator deleted an item for this recipient, or for a list that leads to the "
         "recipient"},
    [SIM_X_REPORT_DELETED] = {"report-deleted",
                              "an operator deleted or returned the report on this recipient"},
    [SIM_X_REPORT_EXPIRED] =
        {"report-expired", "the report on this recipient was dropped because its time had run out"},
    [SIM_X_REPORT_REFUSED] =
        {"report-refused",
         "the report on this recipient was dropped because its retries were used up"},
    [SIM_X_REPORT_DETOUR] =
        {"report-detour",
         "the report on this recipient ran into a loop after 1984 P1 had dropped its internal "
         "trace"},
    [SIM_X_GIVEN_UP_IN_DOUBT] =
        {"given-up-in-doubt",
         "a transfer of the letter was in doubt when its retries were used up"},
    [SIM_X_EXPIRED_IN_DOUBT] =
        {"expired-in-doubt",
         "a transfer was in doubt, and no association opened in the extra hour that such a "
         "letter is given"},
    [SIM_X_CANNOT_ASK] =
        {"cannot-ask",
         "a transfer was in doubt, and the letter could not be offered again in 1984 P1 "
         "(WAITS_IN_DOUBT, 20112)"},
    [SIM_X_ORDERED_IN_DOUBT] =
        {"ordered-in-doubt", "an operator deleted or returned an item whose transfer was in doubt"},
    [SIM_X_SECOND_COPY] =
        {"second-copy",
         "a letter in doubt was sent again by another route or in another protocol mode"},
    [SIM_X_SENT_AGAIN] =
        {"sent-again",
         "the letter came again after it had been returned or deleted, and was accepted "
         "(SENT_AGAIN, 20110), or at once expired or had no route"},
    [SIM_X_FAILED_TWICE] =
        {"failed-twice",
         "two copies were given up, and both reports went to an MTA that cannot tell that they"
         " are about the same failure"},
    [SIM_X_OTHER_OCTETS] =
        {"other-octets",
         "a robot got a second copy with other octets, because that had reached the robot's "
         "neighbour by another way"},
    [SIM_X_RESULT_LOST] = {"result-lost", "a delivery by P3 was the last before a node was taken "
                                          "for dead or its association broke, or a node "
                                          "or disk of its MTA failed within a minute of it"},
    [SIM_X_LOST_PLACE] = {"lost-place",
                          "for urgent-first: two transfers of the more urgent item had broken "
                          "their associations"},
    [SIM_X_SET_ASIDE] = {"set-aside",
                         "a rule had held the overtaken letter, or an operator had acted on it or "
                         "on the letter that passed it"},
    [SIM_X_TWO_ROUTES] = {"two-routes",
                          "one of the two letters was first offered to another peer, or the "
                          "overtaken one was rerouted in a cluster"},
    [SIM_X_OTHER_NODE] = {"other-node",
                          "the two letters entered a cluster at different nodes, and the sending "
                          "node had not yet read all items of the queue"},
    [SIM_X_CLOCK_SET_BACK] = {"clock-set-back",
                              "the later letter arrived first by the clocks of a cluster"},
    [SIM_X_DELIVERY_UNREPORTED] = {"delivery-unreported",
                                   "one copy was given up or deleted, another reached the "
                                   "recipient, and no report of that delivery had arrived"},
    [SIM_X_LIST_LIKE_AN_ALIAS] = {"list-like-an-alias",
                                  "1984 P1 had dropped the history of a remote list, and no report "
                                  "that names the list had arrived"},
    [SIM_X_RENUMBERED] = {"renumbered",
                          "a report had neither the address nor the number of its recipient, and "
                          "no final report had the address of the recipient that is shown"},
    [SIM_X_TERMS_CHANGED] =
        {"terms-changed",
         "the body parts that the connector allows were changed while the text waited"},
    [SIM_X_UNQUARANTINED] = {"unquarantined", "an operator took this APDU out of quarantine"},
    [SIM_X_SERVER_FULL] =
        {"server-full",
         "a server was at its limit of connections or associations while the mail waited"},
    [SIM_X_FAULTS_LAST] = {"faults-last",
                           "mail waited to be collected after a fault, and before all had ended"},
    [SIM_X_DISK_FAILED] = {"disk-failed",
                           "the disk of that MTA failed at that moment, during that transfer, or "
                           "while the overtaken letter was queued"},
    [SIM_X_TRACE_WITHHELD] =
        {"trace-withheld",
         "a copy arrived from an MTA of the same domain that had withheld the internal trace"},
    [SIM_X_OLD_CHECKPOINT] = {"old-checkpoint",
                              "the sender asked to resume a transfer that had already ended, or to "
                              "recover an association that a later one had replaced"},
    [SIM_X_LONG_IN_DOUBT] = {"long-in-doubt",
                             "a letter in doubt was offered again, although it was above the "
                             "connector's size limit"},
    [SIM_X_COPIED_AGAIN] =
        {"copied-again", "another MTA's copy of the letter reached the MTA, or the letter's text "
                         "came back converted"},
    [SIM_X_SAME_IDENTIFIER] = {"same-identifier",
                               "a robot gave two letters one MTS-identifier, so an event may be "
                               "about the other letter"},
    [SIM_X_TAKING_OVER] = {"taking-over",
                           "the cluster was recovering from a fault, had no ready node, or was "
                           "still reading the queue"},
    [SIM_X_SHORT_OUTAGE] = {"short-outage",
                            "a node was taken for dead after an outage of the store had cut off "
                            "its slow commit, and was too short for the others to notice"},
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
