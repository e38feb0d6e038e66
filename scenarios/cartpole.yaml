# A pole on a cart. Nobody pushes it unless inputs do: see docs/guides/controllers.md. To let the model push,
# set params.controller to random or linear.
model: cartpole
title: A pole on a cart
