<?php
// Keeps the version of MediaWiki's schema in a table of its own.
//   php schema.php next-step     prints install, update or serve
//   php schema.php record        notes that the schema is of this MediaWiki

// The database may start later than the wiki.
const CONNECT_ATTEMPTS = 120;

function connect(): mysqli {
	$password = trim( file_get_contents( getenv( 'MEDIAWIKI_DB_PASSWORD_FILE' ) ) );
	for ( $attempt = 1; ; $attempt++ ) {
		try {
			return @new mysqli( getenv( 'MEDIAWIKI_DB_HOST' ), getenv( 'MEDIAWIKI_DB_USER' ), $password );
		} catch ( mysqli_sql_exception $error ) {
			if ( $attempt === CONNECT_ATTEMPTS ) {
				fail( "The database does not answer: {$error->getMessage()}" );
			}
			sleep( 1 );
		}
	}
}

function fail( string $message ): never {
	fwrite( STDERR, "$message\n" );
	exit( 1 );
}

preg_match( "/'MW_VERSION', '(\d+\.\d+)/", file_get_contents( '/usr/share/mediawiki/includes/Defines.php' ), $match );
$own = $match[1];
$name = getenv( 'MEDIAWIKI_DB_NAME' );
$database = connect();
$database->query( "create database if not exists $name" );
$database->query( "create table if not exists $name.image_schema (id int primary key, version text)" );

if ( $argv[1] === 'record' ) {
	$database->query( "replace into $name.image_schema values (1, '$own')" );
	exit;
}

$stored = $database->query( "select version from $name.image_schema" )->fetch_column();
if ( $stored === false ) {
	// This wiki has never served. An installation that was cut short may have left tables.
	$database->query( "drop database $name" );
	$database->query( "create database $name" );
	echo 'install';
} elseif ( version_compare( $stored, $own, '>' ) ) {
	fail( "The schema is of MediaWiki $stored. MediaWiki $own cannot use it." );
} else {
	echo $stored === $own ? 'serve' : 'update';
}
