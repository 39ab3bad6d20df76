-- The shop sells one product.
CREATE TABLE stock (units integer NOT NULL);
INSERT INTO stock VALUES (1000);

CREATE TABLE orders (
    id      text PRIMARY KEY,
    request integer NOT NULL, -- the client's number for the order
    invoice integer           -- set once the order is paid
);

-- Orders that the workers have yet to finish.
CREATE TABLE outbox (order_id text PRIMARY KEY REFERENCES orders);

CREATE TABLE last_invoice (number integer NOT NULL);
INSERT INTO last_invoice VALUES (0);

-- See confirm in cmd/api.
CREATE TABLE heartbeat (beats bigint NOT NULL);
INSERT INTO heartbeat VALUES (0);
