/** The header in which the server says on which connection a request came. */
export const CONNECTION_HEADER = "x-seatrial-connection";
