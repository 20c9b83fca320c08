<?php
// The settings of the wiki. What differs between two wikis comes from the environment.

$wgSitename = 'Wiki';
$wgServer = getenv( 'MEDIAWIKI_SERVER' );
$wgScriptPath = '';
wfLoadSkin( 'MonoBook' );
$wgDefaultSkin = 'monobook';

$wgDBserver = getenv( 'MEDIAWIKI_DB_HOST' );
$wgDBname = getenv( 'MEDIAWIKI_DB_NAME' );
$wgDBuser = getenv( 'MEDIAWIKI_DB_USER' );
$wgDBpassword = trim( file_get_contents( getenv( 'MEDIAWIKI_DB_PASSWORD_FILE' ) ) );
$wgSecretKey = hash( 'sha256', "secret key $wgDBpassword" );

// Redis holds only sessions. A cache of pages would outlive a restore of the database.
$wgObjectCaches['redis'] = [
	'class' => 'RedisBagOStuff',
	'servers' => [ getenv( 'MEDIAWIKI_REDIS_HOST' ) . ':6379' ],
];
$wgSessionCacheType = 'redis';
$wgMainCacheType = CACHE_NONE;
$wgCacheDirectory = '/var/lib/mediawiki/cache';

$wgEnableUploads = true;
$wgUploadDirectory = '/var/lib/mediawiki/images';
$wgFileExtensions[] = 'txt';
$wgGroupPermissions['*']['edit'] = false;

// A scheduled job runs the queue.
$wgJobRunRate = 0;

// The wiki calls nobody.
$wgEnableEmail = false;
$wgPingback = false;
