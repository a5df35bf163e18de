import { t } from "../lib/words.js";

/**
 * Return histories to start with, from easy to hard. No title gives away a verdict. The last two are parts of real
 * runs, with their order and overlaps: on Cassandra 5.0.9 at ONE, and on Garage 2.2.0 (docs/reference/platforms.md).
 */
export const exampleHistories = () => `
# ${t("history.example.two_readers")}
Ada:  |-Wxapple-|  |----------Wxplum----------|
Ben:                 |-Rxplum-|
Cleo:                            |-Rxapple-|
# ${t("history.example.during")}
Ada:  |-Wxapple-|  |------Wxplum------|
Ben:                     |--Rxapple--|
# ${t("history.example.unanswered")}
Ada:  |-Wxapple-|  |-Wxplum->
Ben:                 |-Rxapple-|  |-Rxplum-|
# ${t("history.example.at_once")}
Ada:  |--Wxapple--|      |--Rxapple--|
Ben:     |--Wxplum--|       |--Rxplum--|
# ${t("recorded.on", { database: "Cassandra, ONE" })}
Ada:  |-Wx21-| |-Wx22-|
Ben:                    |-Rx21-|
# ${t("recorded.on", { database: "Garage" })}
Ada:  |-Wx252-| |------Wx253------|
Ben:              |-Rx253-| |--Rx252--|
`;
