import { t } from "../lib/words.js";

/**
 * Return histories to start with, from easy to hard. No title gives away a verdict. The last one has four operations
 * that were recorded on Garage 2.2.0, with their real order and overlaps (docs/ideas/real-databases.md).
 */
export const exampleHistories = () => `
#
A:  |--Wx1--|  |-------Wx2-------|
B:       |----Rx2----|
C:                      |--Rx1--|
#
A:  |--Wx1--|  |-----Wx2-----|
B:                  |---Rx1---|
#
A:  |--Wx1--|           |--Rx1--|
B:            |--Wx2--|
#
A:  |--------Wx1--------|
B:     |--Wx2--|
C:                      |--Rx1--|
#
A:  |-Wx1-|  |-Wx2->
B:            |--Rx1--|  |--Rx2--|
#
A:  |---Wx1---|    |---Rx1---|
B:    |---Wx2---|     |---Rx2---|
#
A:  |-----------Wx1-----------|
B:   |--Wx2--|  |-----Wx3-----|
C:    |-Rx2-|  |-Rx3-|  |-Rx1-|
#
A:  |----Wx1----|  |-----Ry------|
B:   |---Wy2---|    |----Rx1----|
# ${t("recorded.on", { database: "Garage" })}
A:  |-Wx252-| |------Wx253------|
B:              |-Rx253-| |--Rx252--|
`;
