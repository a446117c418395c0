"""Uses a new table through PyMySQL and SQLAlchemy: python3 shop.py PORT"""
import sys
from decimal import Decimal

import pymysql
import sqlalchemy as sa
from sqlalchemy.orm import Session, declarative_base

where = {"host": "127.0.0.1", "port": int(sys.argv[1]), "user": "root", "password": "p"}
connection = pymysql.connect(**where, database="test")
with connection.cursor() as cursor:
    cursor.execute("SELECT VERSION(), %s, %s", ("ü'", None))
    print(*cursor.fetchone())

Base = declarative_base()


class Shop(Base):
    __tablename__ = "py_shop"
    id = sa.Column(sa.BigInteger, primary_key=True)
    name = sa.Column(sa.String(30), unique=True, nullable=False)
    sales = sa.Column(sa.Numeric(12, 2))
    open = sa.Column(sa.Boolean, default=True)


url = sa.engine.URL.create("mysql+pymysql", "root", "p", "127.0.0.1", where["port"], "test")
engine = sa.create_engine(url)
Base.metadata.create_all(engine)
with Session(engine) as session:
    session.add_all([Shop(name="north", sales=Decimal("1.50")), Shop(name="south")])
    session.commit()
    with session.begin_nested() as savepoint:
        session.add(Shop(name="east"))
        session.flush()
        savepoint.rollback()
    session.commit()
    for shop in session.query(Shop).order_by(Shop.name):
        print(shop.id, shop.name, shop.sales, shop.open)
    same = session.execute(sa.update(Shop).where(Shop.id == 1).values(name="north"))
    print("found", same.rowcount)

inspector = sa.inspect(engine)
print(inspector.has_table("py_shop"))
print(*[f"{column['name']}:{column['type']}" for column in inspector.get_columns("py_shop")])
print(inspector.get_pk_constraint("py_shop")["constrained_columns"])
print([index["column_names"] for index in inspector.get_indexes("py_shop")])
