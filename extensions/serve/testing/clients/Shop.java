import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Timestamp;

/** Uses a new table through Connector/J: java -cp mysql-connector-j.jar Shop.java PORT */
public class Shop {
  public static void main(String[] arguments) throws SQLException {
    String url = "jdbc:mysql://127.0.0.1:" + arguments[0] + "/test";
    try (Connection connection = DriverManager.getConnection(url, "root", "p")) {
      System.out.println(connection.getMetaData().getDatabaseProductVersion());
      try (Statement statement = connection.createStatement()) {
        statement.execute(
            "CREATE TABLE j_shop (id BIGINT PRIMARY KEY AUTO_INCREMENT, name VARCHAR(30),"
                + " opened DATETIME(3), sales DECIMAL(12,2), open TINYINT(1))");
      }
      connection.setAutoCommit(false);
      fill(connection);
      connection.rollback(connection.setSavepoint("all"));
      connection.commit();
      read(connection);
      describe(connection);
    }
  }

  private static void fill(Connection connection) throws SQLException {
    String sql = "INSERT INTO j_shop (name, opened, sales, open) VALUES (?, ?, 1.5, ?)";
    try (PreparedStatement insert =
        connection.prepareStatement(sql, Statement.RETURN_GENERATED_KEYS)) {
      for (String name : new String[] {"north", "south"}) {
        insert.setString(1, name);
        insert.setTimestamp(2, Timestamp.valueOf("2022-02-01 10:00:00.125"));
        insert.setBoolean(3, true);
        insert.addBatch();
      }
      insert.executeBatch();
      ResultSet keys = insert.getGeneratedKeys();
      while (keys.next()) System.out.println("generated " + keys.getLong(1));
    }
  }

  private static void read(Connection connection) throws SQLException {
    try (PreparedStatement same =
        connection.prepareStatement("UPDATE j_shop SET open = 1 WHERE sales > ?")) {
      same.setInt(1, 1);
      System.out.println("found " + same.executeUpdate());
    }
    ResultSet shops = connection.createStatement().executeQuery("SELECT * FROM j_shop ORDER BY id");
    while (shops.next()) {
      System.out.println(
          shops.getString("name") + " " + shops.getTimestamp("opened") + " "
              + shops.getBigDecimal("sales") + " " + shops.getBoolean("open"));
    }
  }

  private static void describe(Connection connection) throws SQLException {
    var meta = connection.getMetaData();
    ResultSet tables = meta.getTables("test", null, "j\\_%", new String[] {"TABLE"});
    while (tables.next()) System.out.println("table " + tables.getString("TABLE_NAME"));
    ResultSet columns = meta.getColumns("test", null, "j_shop", "%");
    while (columns.next()) {
      System.out.println(columns.getString("COLUMN_NAME") + " " + columns.getString("TYPE_NAME"));
    }
    ResultSet keys = meta.getPrimaryKeys("test", null, "j_shop");
    while (keys.next()) System.out.println("key " + keys.getString("COLUMN_NAME"));
  }
}
