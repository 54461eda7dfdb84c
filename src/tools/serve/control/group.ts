/** The API group of the objects with which clients cause trouble and control time. */
export const GROUP = "seatrial.io";
