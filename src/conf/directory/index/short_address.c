/* SPDX-License-Identifier: Apache-2.0 */
/* Compares a short address with the digests of the indexed addresses; see short_address.h. */
#include "conf/directory/index/short_address.h"

#include "base/limits.h"
#include "conf/directory/index/index.h"
#include "internet/mixer/address/address.h"

enum { DIGEST_MAX = 52 };

static bool has_digest(const struct index_key *address, struct slice digest)
{
    char key[2 * LIMIT_ORADDR_TEXT];
    char own[DIGEST_MAX + 1];

    conf_plain_key(address->text, key, sizeof(key));
    return address_digest(slice_str(key), digest.len, own) == X4_OK &&
           slice_eq_nocase(slice_str(own), digest);
}

const char *conf_resolve_short_address(const struct directory *directory, struct slice internet)
{
    struct slice digest = slice_take_until(&internet, '@');
    const struct conf_object *o = NULL;

    (void)slice_take_until(&digest, '.');
    if (digest.len == 0 || digest.len > DIGEST_MAX)
        return NULL;
    while ((o = directory_next_of(directory, CONF_RECIPIENT_CLASSES, o))) {
        const struct key_list *addresses = ((const struct entry *)o)->addresses;

        for (size_t i = 0; addresses && i < addresses->count; i++) {
            if (has_digest(&addresses->keys[i], digest))
                return conf_item(o, "addresses", i);
        }
    }
    return NULL;
}
