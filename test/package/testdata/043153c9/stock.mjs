import { defineMachine } from "seatrial";

export const stock = defineMachine({
  state: { left: 3 },
  durable: ["left"],
  request(turn, { amount }, id) {
    if (amount <= turn.state.left) turn.state.left -= amount;
    turn.reply(id, turn.state.left);
  },
});
