/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the unit for a size, and rounds it to what is worth reading. */
#include "base/size_text.h"

#include "base/units.h"

void size_print(int64_t octets, struct buf *out)
{
    static const char *const units[] = {"B", "KiB", "MiB", "GiB", "TiB"};
    double value = (double)octets;
    size_t unit = 0;

    while (value >= KIB - 0.5 && unit + 1 < sizeof(units) / sizeof(units[0])) {
        value /= KIB;
        unit++;
    }
    buf_printf(out, "%.*f %s", unit && value < 9.95 ? 1 : 0, value, units[unit]);
}
