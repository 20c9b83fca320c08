# The application is a shell script. PostgreSQL's image gives it psql, and busybox a web server.
FROM postgres:17
COPY --from=busybox:musl /bin/busybox /usr/local/bin/busybox
COPY . /app
COPY page.sh /www/cgi-bin/index.cgi
RUN echo ok > /www/health
USER postgres
STOPSIGNAL SIGTERM
CMD ["busybox", "httpd", "-f", "-p", "0.0.0.0:8080", "-h", "/www"]
