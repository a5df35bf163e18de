/** Histories to start with, from easy to hard. They have no titles, which would give away the verdicts. */
export const EXAMPLES = `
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
`;
