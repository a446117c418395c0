exports.up = async (db) => {
  await db.createTable('visits', { id: { type: 'int', primaryKey: true }, page: 'string' });
  await db.addIndex('visits', 'by_page', ['page']);
  await db.renameColumn('visits', 'page', 'path');
};
