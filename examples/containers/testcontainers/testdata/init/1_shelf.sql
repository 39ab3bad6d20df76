CREATE TABLE shelf (title varchar(50) PRIMARY KEY, copies int NOT NULL);
INSERT INTO shelf VALUES ('almanac', 1);
