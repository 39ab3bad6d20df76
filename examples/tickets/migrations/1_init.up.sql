CREATE TABLE events (id serial PRIMARY KEY, name text NOT NULL, seats int NOT NULL);
CREATE TABLE orders (id serial PRIMARY KEY, event_id int NOT NULL REFERENCES events, email text NOT NULL);
