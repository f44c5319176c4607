/* SPDX-License-Identifier: Apache-2.0 */
/* Maps recipients to the targets of a SWIM gateway, and targets to lanes (swim_targets.h). */
#include "mta/routing/swim_targets.h"

#include "conf/directory/index/aftn.h"

int mta_swim_target(const struct mta *mta, const struct conf_object *gateway,
                    const struct or_address *address, const char **target)
{
    const struct amhs_tables *tables = conf_aftn_edition(mta_directory(mta), mta_wall(mta)).tables;
    struct amhs_mapped mapped;
    const int error = amhs_to_letters(tables, address, &mapped);

    *target = error ? NULL : conf_swim_target(gateway, mapped.letters);
    return error == X4_ENOMEM ? error : X4_OK;
}

void mta_lanes_set_gateway(struct mta_lanes *lanes, const struct conf_object *gateway)
{
    unsigned lane = MTA_LANE_FIRST_TARGET;

    lanes->gateway = gateway;
    memset((void *)lanes->target, 0, sizeof(lanes->target));
    for (size_t row = 0; row < conf_count(gateway, "targets") && lane < MTA_LANES; row++) {
        const char *target = conf_swim_target_address(conf_item(gateway, "targets", row));

        if (mta_lane_of_target(lanes, target) == MTA_LANE_GATEWAY)
            lanes->target[lane++] = target;
    }
}

static uint8_t lane_of_recipient(struct mta_work *w, const struct mta_lanes *lanes, uint32_t index)
{
    const struct mts_recipient *recipient =
        BER_ITEM(mta_work_envelope(w)->recipients, struct mts_recipient, index);
    const char *target = NULL;

    if (!recipient->unread &&
        mta_swim_target(w->mta, lanes->gateway, &recipient->name.address, &target))
        w->error = X4_ENOMEM;
    return mta_lane_of_target(lanes, target);
}

const uint8_t *mta_lanes_of_recipients(struct mta_work *w, const struct mta_lanes *lanes,
                                       const uint32_t *recipients, size_t count)
{
    /* The gateway can only refuse a message with too many recipients if it gets them together. */
    const bool reaches_broker =
        w->kind == STORE_MESSAGE && count <= (size_t)conf_int(lanes->gateway, "max-recipients");
    uint8_t *lane_of = mta_work_array(w, count, sizeof(*lane_of));
    uint8_t first_lane = MTA_LANE_GATEWAY;

    if (!lane_of)
        return NULL;
    for (size_t i = 0; i < count; i++) {
        lane_of[i] = reaches_broker ? lane_of_recipient(w, lanes, recipients[i]) : MTA_LANE_GATEWAY;
        if (first_lane == MTA_LANE_GATEWAY)
            first_lane = lane_of[i];
    }
    /* Recipients without a target need no transfer and no report of their own. */
    for (size_t i = 0; i < count; i++) {
        if (lane_of[i] == MTA_LANE_GATEWAY)
            lane_of[i] = first_lane;
    }
    return w->error ? NULL : lane_of;
}
