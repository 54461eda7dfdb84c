/** The API group of the objects with which clients cause trouble and control time. */
export const CONTROL_API_GROUP = "seatrial.io";
